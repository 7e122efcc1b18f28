package dev.balsa.core;

/**
 * Determines whether a future voter has caught up (dissertation §4.2.1). Replication is divided
 * into rounds, each covering the entries that were in the log when the round began. Short rounds
 * mean that the server is not far behind, however fast the log grows. If the last round took less
 * than an election timeout, promoting the server delays commits by no more than that.
 */
final class CatchUp {
  private final Progress follower;
  private long roundEndIndex;
  private long roundStartNanos;
  private boolean lastWasShort;

  CatchUp(Progress follower, long lastIndex, long nowNanos) {
    this.follower = follower;
    this.roundEndIndex = lastIndex;
    this.roundStartNanos = nowNanos;
  }

  long member() {
    return follower.member();
  }

  /**
   * Starts a new round if the current one is complete, and returns whether the server is caught up
   * and responsive.
   */
  boolean isReady(long lastIndex, long nowNanos, long electionNanos) {
    if (follower.matchIndex() >= roundEndIndex) {
      lastWasShort = nowNanos - roundStartNanos < electionNanos;
      roundEndIndex = lastIndex;
      roundStartNanos = nowNanos;
    }
    return lastWasShort
        && nowNanos - roundStartNanos < electionNanos
        && nowNanos - follower.contact().lastNanos() < electionNanos;
  }
}
