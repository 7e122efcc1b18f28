package dev.balsa.node.admission;

/**
 * The existing connection of a member that connects again.
 *
 * @param bootCounter the incarnation at the other end; 0 if there is no connection
 * @param sign whether that incarnation has shown that it runs
 */
public record Former(long bootCounter, Sign sign) {
  /** The answer of the earlier incarnation to a sign-of-life request. */
  public enum Sign {
    /** It has not been asked, or still has time to answer. */
    AWAITED,
    /** It answered, so it runs. */
    GIVEN,
    /** It did not answer in time. */
    MISSING
  }

  /** There is no such connection. */
  public static final Former NONE = new Former(0, Sign.MISSING);
}
