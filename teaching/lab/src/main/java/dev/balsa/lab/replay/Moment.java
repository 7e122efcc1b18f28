package dev.balsa.lab.replay;

import dev.balsa.core.Entry;

/** An important moment of a run: a node starts, leads, names a leader, commits, ends. */
public sealed interface Moment {
  /** The number of the node. */
  long node();

  /** When, in nanoseconds on the clock of the machine. */
  long nanos();

  /** The line of the node's transcript. */
  long line();

  /** A node has started, for the first time or again. */
  record Started(long node, long nanos, long line, long term) implements Moment {}

  /**
   * A node has ended.
   *
   * @param killed whether its transcript breaks off
   */
  record Ended(long node, long nanos, long line, boolean killed) implements Moment {}

  /** A node leads from now on. */
  record Leads(long node, long nanos, long line, long term) implements Moment {}

  /**
   * A node knows another leader, or none.
   *
   * @param leader the number of a node, 0 for none
   */
  record Names(long node, long nanos, long line, long term, long leader) implements Moment {}

  /** A node knows that a client's command is committed. */
  record Committed(long node, long nanos, long line, Entry entry) implements Moment {}

  /** A node learns for the first time that an entry of this term is committed. */
  record TermCommitted(long node, long nanos, long line, long term) implements Moment {}
}
