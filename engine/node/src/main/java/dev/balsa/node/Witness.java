package dev.balsa.node;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a witness: a voter that keeps the log and no state (dissertation §11.7.2).
 * It holds snapshots that other members took, so an entry is as safe with it as with any other
 * voter, but it needs little memory and answers no clients. Two members with state and a witness
 * survive the loss of any one.
 *
 * <p>A witness has priority 0, so that it leads only while no other voter can: when the lost leader
 * and the witness alone had the committed entries. A member may run as a witness at one time and
 * with a state at another, on the same data directory.
 */
public final class Witness implements StateMachine {
  /** Creates a witness. */
  public Witness() {}

  /**
   * Checks the settings of a member.
   *
   * @throws IllegalArgumentException if it is a witness with a priority above 0
   */
  public static void check(NodeSettings settings, StateMachine machine) {
    int priority = settings.consensus().priority();
    if (machine instanceof Witness && priority != 0) {
      throw new IllegalArgumentException(
          "member "
              + settings.member()
              + " is a witness and has priority "
              + priority
              + "; a witness must have priority 0");
    }
  }

  @Override
  public Bytes apply(Entry entry) {
    return Bytes.EMPTY;
  }

  @Override
  public @Nullable FrozenState freeze() {
    return null;
  }

  @Override
  public void restore(InputStream snapshot) {}
}
