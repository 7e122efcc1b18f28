package dev.balsa.lab.code;

import java.util.Locale;

/**
 * One thing that the checker does to a cluster. Unused arguments are 0.
 *
 * @param node the node that the move acts on, or the sender of the messages
 * @param other the receiver of the messages, or the second node that a partition cuts off
 */
record Move(Kind kind, int node, int other) {
  static final Move STEP = new Move(Kind.STEP, 0, 0);
  static final Move RUN = new Move(Kind.RUN, 0, 0);
  static final Move HEAL = new Move(Kind.HEAL, 0, 0);
  static final Move WAIT = new Move(Kind.WAIT, 0, 0);

  enum Kind {
    STEP("The messages in flight arrive."),
    RUN("Messages arrive until none is in flight."),
    TIMEOUT("Node %d's election timer expires."),
    HEARTBEAT("Node %d's heartbeat timer expires."),
    WRITE("A client sends a command to node %d."),
    RESTART("Node %d crashes and restarts."),
    ISOLATE("Node %d is cut off; all other links work."),
    PARTITION("Nodes %d and %d are cut off from the others."),
    HEAL("All links work again."),
    DROP("The messages in flight from node %d to node %d are lost."),
    DELAY("The messages in flight from node %d to node %d are delayed."),
    DUPLICATE(
        "The messages in flight from node %d to node %d are duplicated; the copies are delayed."),
    RELEASE("The delayed messages from node %d to node %d are in flight again."),
    WAIT("Time passes without faults: timers expire, and all messages arrive.");

    private final String format;

    Kind(String format) {
      this.format = format;
    }
  }

  /** Returns a sentence that describes this move. */
  String text() {
    return String.format(Locale.ROOT, kind.format, node, other);
  }
}
