package dev.balsa.node;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Entry;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * An application's replicated state machine. Every member applies the same commands in the same
 * order.
 *
 * <p>Unless stated otherwise, all methods are called on the applier's thread. Results must depend
 * only on the commands applied so far, never on clocks, random numbers or local settings. Otherwise
 * the members' states diverge.
 */
public interface StateMachine {
  /**
   * Applies a committed command. Called in log order, once per index during the life of the
   * process. After a restart, calls resume on an empty state machine from the first index, or after
   * the {@linkplain #restore restored} snapshot.
   *
   * @param entry a committed entry of kind {@code COMMAND}
   * @return the result for the proposing client, which must be deterministic; null is treated as
   *     {@link Bytes#EMPTY}
   * @throws RuntimeException if the command cannot be applied. The node then stops without
   *     acknowledging the command, because skipping it would make the member diverge. For invalid
   *     client input, return an error result instead of throwing
   */
  Bytes apply(Entry entry);

  /**
   * Returns the reason that {@link #apply} cannot decode a command, or null if it can. Called
   * before a command is appended to the log, so that an invalid command cannot stop a member:
   * versions differ during an upgrade, and applications can propose arbitrary bytes. Must be fast,
   * thread-safe and free of side effects.
   */
  default @Nullable String rejection(Bytes command) {
    return null;
  }

  /**
   * Returns the {@linkplain ClusterLevel cluster level} that a command requires. The node rejects a
   * proposal above the level in force, and stops at a committed command above the highest level of
   * its build. Must be fast, thread-safe and free of side effects, and accept any bytes.
   *
   * <p>Only Balsa's state machines have levels. A state machine that wraps one must forward this
   * method and {@link #freeze(int)}.
   */
  default int level(Bytes command) {
    return ClusterLevel.FIRST;
  }

  /**
   * Returns the class of a command that {@link #rejection} accepts. Must be fast, thread-safe and
   * free of side effects.
   */
  default CommandClass classify(Bytes command) {
    return CommandClass.ORDINARY;
  }

  /**
   * Returns whether a session that is short of space discards the result of a command, instead of
   * rejecting later commands. Such a result never affects which commands are applied, so a tool can
   * replay the log without computing it. Must depend only on the command. The default
   * implementation returns false.
   */
  default boolean isResultDiscardable(Bytes command) {
    return false;
  }

  /**
   * Captures the current state for a snapshot (§7). No command is applied until this method
   * returns, so it should run in constant time: return an immutable view rather than a copy.
   *
   * @return null if this state machine does not support snapshots, in which case the entire log is
   *     retained
   */
  default @Nullable FrozenState freeze() {
    return null;
  }

  /**
   * Like {@link #freeze()}, which it calls by default, but in the format of a cluster level. The
   * node calls this method with the cluster's level as of the last applied entry.
   */
  default @Nullable FrozenState freeze(int level) {
    return freeze();
  }

  /**
   * Replaces the entire state with one that {@link FrozenState#writeTo} wrote on any member. Called
   * before the first command is applied, or when this member lags so far that the leader sends a
   * snapshot. State machines that support snapshots must override this method.
   *
   * @param snapshot a stream of exactly the bytes that were written; must not be closed or retained
   * @throws IOException if the stream cannot be read or its format is not supported, in which case
   *     the state must be unchanged
   * @throws UnsupportedOperationException if this state machine does not support snapshots
   */
  default void restore(InputStream snapshot) throws IOException {
    throw new UnsupportedOperationException(getClass().getName() + " does not support snapshots");
  }

  /**
   * Called for the empty entry that a leader appends at the start of its term, in log order and on
   * the same thread as {@link #apply}. Must be deterministic. The default implementation does
   * nothing.
   */
  default void termStarted(Entry entry) {}

  /**
   * Returns the part of the state that is stored in files, or null if a snapshot's stream always
   * contains the entire state. Must return the same object every time. Thread-safe.
   */
  default @Nullable FileBackedState fileBackedState() {
    return null;
  }

  /**
   * Loads into caches what {@link #apply} will read for a committed command. Called on other
   * threads while the applier waits for the disk, so it must be thread-safe and must not change the
   * state. The default implementation does nothing.
   */
  default void prefetch(Bytes command) {}
}
