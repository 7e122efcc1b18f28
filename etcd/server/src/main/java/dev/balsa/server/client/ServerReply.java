package dev.balsa.server.client;

import org.jspecify.annotations.Nullable;

/**
 * The answer to a request.
 *
 * @param response the content
 * @param clusterId the cluster that answered
 * @param memberId the member that answered
 * @param revision the store's revision then
 * @param raftTerm the member's term then
 * @param age how old the answer may be, with a serializable read; null with all others
 */
public record ServerReply<T>(
    T response, long clusterId, long memberId, long revision, long raftTerm, @Nullable Age age) {
  /**
   * How old the answer to a serializable read may be.
   *
   * @param appliedIndex index of the last entry that the member had applied
   * @param commitLag number of further entries that it knew to be committed
   * @param ageMillis milliseconds since its last message from a leader, -1 if there was none
   */
  public record Age(long appliedIndex, long commitLag, long ageMillis) {}
}
