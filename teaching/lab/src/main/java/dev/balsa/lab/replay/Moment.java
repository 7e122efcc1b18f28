package dev.balsa.lab.replay;

import dev.balsa.core.Entry;

/**
 * A significant event in a run: a node starts, is elected, learns of a leader, commits or exits.
 */
public sealed interface Moment {
  /** Returns the node number. */
  long node();

  /** Returns the time in nanoseconds on the machine's clock. */
  long nanos();

  /** Returns the line number in the node's transcript. */
  long line();

  /** A node started or restarted. */
  record Started(long node, long nanos, long line, long term) implements Moment {}

  /**
   * A node exited.
   *
   * @param killed whether its transcript lacks an end line
   */
  record Exited(long node, long nanos, long line, boolean killed) implements Moment {}

  /** A node became the leader. */
  record Elected(long node, long nanos, long line, long term) implements Moment {}

  /**
   * A node learned of a new leader or lost its leader.
   *
   * @param leader the leader's number, or 0 for none
   */
  record LeaderChanged(long node, long nanos, long line, long term, long leader)
      implements Moment {}

  /** A node learned that a client command is committed. */
  record Committed(long node, long nanos, long line, Entry entry) implements Moment {}

  /** A node learned for the first time that an entry of this term is committed. */
  record TermCommitted(long node, long nanos, long line, long term) implements Moment {}
}
