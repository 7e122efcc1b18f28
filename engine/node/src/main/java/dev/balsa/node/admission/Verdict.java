package dev.balsa.node.admission;

/** The decision about a connection. */
public sealed interface Verdict {
  /**
   * The peer may connect.
   *
   * @param restarted whether it was started again since it was last met, so that connections to its
   *     earlier incarnation are dead
   * @param asksToJoin whether it has another data directory than the known one, so that the leader
   *     may have to add it to the cluster (docs/server/repair.md)
   */
  record Admit(boolean restarted, boolean asksToJoin) implements Verdict {}

  /**
   * The peer may not connect.
   *
   * @param text what was expected, what came, and what to do
   * @param asksToJoin as in {@link Admit}
   */
  record Refuse(RefusalReason reason, String text, boolean asksToJoin) implements Verdict {
    Refuse(RefusalReason reason, String text) {
      this(reason, text, false);
    }

    /** A refusal because a value differs from the expected one. */
    static Refuse of(
        RefusalReason reason, String what, Object expected, Object actual, String next) {
      String separator = expected.toString().isEmpty() ? "" : " ";
      return new Refuse(
          reason, "expected " + what + separator + expected + ", got " + actual + "; " + next);
    }
  }

  /**
   * An earlier incarnation still has a connection here, and must be asked for a sign of life. Until
   * it has answered or its time is over, the peer is refused with this text and tries again.
   *
   * @param bootCounter the earlier incarnation
   */
  record AskFormer(long bootCounter, String text) implements Verdict {}
}
