package dev.balsa.node.admission;

/**
 * The existing connection of a member that reconnects.
 *
 * @param bootCounter the incarnation at the other end, or 0 if there is no connection
 * @param liveness the result of the liveness probe of that incarnation
 */
public record ExistingConnection(long bootCounter, Liveness liveness) {
  /** The result of a liveness probe of the earlier incarnation. */
  public enum Liveness {
    /** The probe has not been sent or has not yet timed out. */
    PENDING,
    /** The incarnation responded and is still running. */
    ALIVE,
    /** The probe timed out. */
    DEAD
  }

  /** There is no such connection. */
  public static final ExistingConnection NONE = new ExistingConnection(0, Liveness.DEAD);
}
