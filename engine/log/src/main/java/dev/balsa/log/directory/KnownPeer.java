package dev.balsa.log.directory;

/**
 * The part of a peer's identity that a member remembers.
 *
 * @param memberId the peer
 * @param directoryId its data directory
 * @param bootCounter the highest one seen
 * @param life the random number of that start, or 0 if it is unknown
 */
public record KnownPeer(long memberId, long directoryId, long bootCounter, long life) {
  /** Known peers that are stored: all voters, and the others that were met last. */
  public static final int MAX = 20;
}
