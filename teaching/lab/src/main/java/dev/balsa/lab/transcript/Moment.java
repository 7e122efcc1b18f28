package dev.balsa.lab.transcript;

/**
 * A significant event in a run: a node starts, is elected, learns of a leader, commits or exits.
 */
public sealed interface Moment {
  /** Returns the node number. */
  long node();

  /** Returns the time on the machine's wall clock, in nanoseconds since the epoch. */
  long nanos();

  /**
   * A node started or restarted.
   *
   * @param id a random number, by which grading recognizes a copy of the run
   * @param nodes the number of nodes in the lab
   */
  record Started(long node, long nanos, long id, long nodes, Assignment assignment)
      implements Moment {}

  /**
   * A node exited.
   *
   * @param killed whether its process ended without shutting down
   */
  record Exited(long node, long nanos, boolean killed) implements Moment {}

  /** A node became the leader. */
  record Elected(long node, long nanos, long term) implements Moment {}

  /**
   * A node learned of a new leader or lost its leader.
   *
   * @param leader the leader's number, or 0 for none
   */
  record LeaderChanged(long node, long nanos, long term, long leader) implements Moment {}

  /**
   * A node learned that a client command is committed.
   *
   * @param command the command as it appears in the {@code .log} file
   */
  record Committed(long node, long nanos, long index, long term, String command)
      implements Moment {}

  /** A node learned, for the first time since it started, that an entry of a term is committed. */
  record TermCommitted(long node, long nanos, long term) implements Moment {}
}
