package dev.balsa.core;

/**
 * How far one follower has been told that it may commit, and how far its clients need it to
 * (docs/design/consensus.md#commits-at-a-follower).
 */
final class CommitNotice {
  private long sentCommit;
  private long sentDurable;
  private long awaitedIndex;

  void sentCommit(long index) {
    sentCommit = index;
  }

  void sentDurable(long index) {
    sentDurable = Math.max(sentDurable, index);
  }

  /** Returns whether something that was sent lets the follower commit up to the index. */
  boolean covers(long index) {
    return Math.max(sentCommit, sentDurable) >= index;
  }

  /** Records that a client of the follower is waiting for the entry at the index to commit. */
  void awaits(long index) {
    awaitedIndex = Math.max(awaitedIndex, index);
  }

  /** Returns the highest index for which a client of the follower has waited. */
  long awaitedIndex() {
    return awaitedIndex;
  }

  /**
   * Returns whether a waiting client of the follower may need the given commit index or durable
   * index, because nothing that was sent lets the follower commit as far.
   */
  boolean needs(long index) {
    return !covers(Math.min(awaitedIndex, index));
  }
}
