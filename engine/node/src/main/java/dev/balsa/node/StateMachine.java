package dev.balsa.node;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of a program: every member applies the same commands in the same
 * order.
 *
 * <p>One thread, the applier's, calls every method unless said otherwise. A result may depend only
 * on the commands applied so far, never on a clock, a random number or the settings of this
 * machine. Otherwise the states of the members differ.
 */
public interface StateMachine {
  /**
   * Applies one committed command. Called once for each index while the process runs, in order.
   * After a restart, the calls begin with an empty state machine at the first index, or after the
   * snapshot that was {@linkplain #restore restored}.
   *
   * @param entry a committed entry of kind {@code COMMAND}
   * @return the answer for the client that proposed it; it must be deterministic. Null is treated
   *     as {@link Bytes#EMPTY}
   * @throws RuntimeException if the command cannot be applied. The node then stops without
   *     acknowledging the command, because a member that skipped it would differ from the others.
   *     So answer bad input of a client; do not throw an exception for it
   */
  Bytes apply(Entry entry);

  /**
   * Why {@link #apply} cannot read a command, or null if it can. Called before a command is
   * appended to the log, so that an unreadable command stops no member: during an upgrade members
   * of two versions run, and programs may propose any bytes. Must be quick and without side
   * effects; called by any thread.
   */
  default @Nullable String refusal(Bytes command) {
    return null;
  }

  /**
   * The present state, for a snapshot (§7). No command is applied until this returns, so it should
   * take constant time: return an immutable view, not a copy.
   *
   * @return null if this machine takes no snapshots; its log is then kept completely
   */
  default @Nullable FrozenState freeze() {
    return null;
  }

  /**
   * Replaces the whole state with one that {@link FrozenState#writeTo} wrote, here or on another
   * member. Called before the first command is applied, or later, when this member is so far behind
   * that the leader sends a snapshot. A machine that takes snapshots must implement it.
   *
   * @param snapshot exactly the bytes that were written, up to the end of the stream; not to be
   *     closed or kept
   * @throws IOException if the stream cannot be read or holds no state of this version. The state
   *     must then be unchanged
   * @throws UnsupportedOperationException if this machine takes no snapshots
   */
  default void restore(InputStream snapshot) throws IOException {
    throw new UnsupportedOperationException(
        getClass().getName() + " takes no snapshots, so it cannot be restored from one");
  }

  /**
   * Called for the empty entry with which a leader starts its term, in log order with {@link
   * #apply} and on the same thread. It must be deterministic, too. The default does nothing.
   */
  default void termStarted(Entry entry) {}
}
