package dev.balsa.node.admission;

/**
 * The existing connection of a member that reconnects.
 *
 * @param bootCounter the incarnation at the other end, or 0 if there is no connection
 * @param sign the result of the liveness probe of that incarnation
 */
public record Former(long bootCounter, Sign sign) {
  /** The result of a liveness probe of the earlier incarnation. */
  public enum Sign {
    /** The probe has not been sent or has not yet timed out. */
    AWAITED,
    /** The incarnation responded and is still running. */
    GIVEN,
    /** The probe timed out. */
    MISSING
  }

  /** There is no such connection. */
  public static final Former NONE = new Former(0, Sign.MISSING);
}
