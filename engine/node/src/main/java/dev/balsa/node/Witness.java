package dev.balsa.node;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a witness, a voter that keeps the log but no state (dissertation §11.7.2). A
 * witness stores snapshots taken by other members, so it contributes to durability like any other
 * voter, but it needs little memory and serves no clients. Two full members and a witness tolerate
 * the loss of any one of them.
 *
 * <p>A witness has priority 0, so it leads only while no other voter can, that is, when only the
 * failed leader and the witness have the committed entries. A member can switch between witness and
 * full member on the same data directory.
 */
public final class Witness implements StateMachine {
  /** Creates a witness. */
  public Witness() {}

  /**
   * Validates the settings of a member.
   *
   * @throws IllegalArgumentException if the member is a witness with a nonzero priority, or a
   *     regular member with priority 0, to which a witness would never transfer leadership
   */
  public static void check(NodeSettings settings, StateMachine machine) {
    int priority = settings.consensus().priority();
    if ((machine instanceof Witness) != (priority == 0)) {
      throw new IllegalArgumentException(
          "member "
              + settings.member()
              + " has priority "
              + priority
              + "; a witness must have priority 0, and a regular member at least 1");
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
