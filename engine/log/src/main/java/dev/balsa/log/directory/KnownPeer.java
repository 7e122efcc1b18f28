package dev.balsa.log.directory;

/**
 * The part of a peer's identity that a member stores.
 *
 * @param memberId the peer's member ID
 * @param directoryId the ID of its data directory
 * @param bootCounter the highest boot counter seen
 * @param incarnation the incarnation ID of that start, or 0 if unknown
 */
public record KnownPeer(long memberId, long directoryId, long bootCounter, long incarnation) {
  /**
   * Maximum number of stored peers. All voters are kept, followed by the most recently seen peers.
   */
  public static final int MAX = 20;
}
