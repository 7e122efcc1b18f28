package dev.balsa.server.client;

import java.util.List;

/**
 * The status of a member.
 *
 * @param version the program's
 * @param member its id
 * @param cluster id of the cluster, in 16 hexadecimal digits
 * @param directory id of its data directory, in 16 hexadecimal digits
 * @param boot its boot counter
 * @param phase running, stopped or failed
 * @param role follower, pre-candidate, candidate or leader
 * @param witness whether it keeps no state and answers no clients
 * @param term its currentTerm
 * @param leader the leader that it knows, 0 for none
 * @param lastIndex index of the last entry of its log
 * @param durableIndex index of the last durable entry of its log
 * @param commitIndex index of the last entry that is known to be committed
 * @param appliedIndex index of the last entry that its store has applied
 * @param lastContactMillis milliseconds since it last heard from the leader, 0 on the leader, -1 if
 *     never
 * @param diskFull whether its disk has no room for more writes
 * @param followers on the leader its view of the others
 * @param revision of its store
 * @param keys in its store
 * @param leases in its store
 * @param watchers of its clients
 * @param sizeBytes of its store
 * @param hash of its store, in 16 hexadecimal digits
 * @param links its connections to the others
 * @param json the unchanged answer
 */
public record MemberStatus(
    String version,
    long member,
    String cluster,
    String directory,
    long boot,
    String phase,
    String role,
    boolean witness,
    long term,
    long leader,
    long lastIndex,
    long durableIndex,
    long commitIndex,
    long appliedIndex,
    long lastContactMillis,
    boolean diskFull,
    List<Follower> followers,
    long revision,
    long keys,
    long leases,
    long watchers,
    long sizeBytes,
    String hash,
    List<Link> links,
    String json) {
  /**
   * A leader's view of another member.
   *
   * @param member the other member's id
   * @param matchIndex up to here its log is known to equal the leader's and to be durable
   * @param heardMillis milliseconds since its last answer, -1 if there was none in this term
   */
  public record Follower(long member, long matchIndex, long heardMillis) {}

  /**
   * How it reaches another member.
   *
   * @param member the other one's id
   * @param address where it is dialled
   * @param state waiting, connecting, connected, refused or closed
   * @param lastError why the last attempt ended; empty if none has
   */
  public record Link(long member, String address, String state, String lastError) {}

  /** Copies the lists. */
  public MemberStatus {
    followers = List.copyOf(followers);
    links = List.copyOf(links);
  }
}
