package dev.balsa.node.admission;

import dev.balsa.log.directory.KnownPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Elects the member of a restored cluster that generates its ID. Votes are carried in handshakes,
 * which the members repeat until the cluster has formed. Not thread-safe.
 */
final class FounderElection {
  /*
   * A member is a candidate until it hears from a member with a lower number, and then votes for
   * that member. It changes its vote only to follow a candidate that has withdrawn, or when its
   * candidate times out. At most one candidate therefore collects a majority.
   *
   * Safety does not depend on this. If a restart or a timeout lets two candidates win, their IDs
   * differ, each member stores only one ID, and only a majority with the same ID can commit.
   */

  /** How long a vote stays valid after its candidate's last handshake. Covers several retries. */
  static final long VOTE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final long self;
  private final int voters;
  private final Map<Long, KnownPeer> supporters = new TreeMap<>();
  private int quorum;
  private long vote;
  private long voteRenewedNanos;

  FounderElection(long self, int voters) {
    this.self = self;
    this.voters = voters;
    this.quorum = voters / 2 + 1;
    this.vote = self;
  }

  /** Requires the votes of all members instead of a majority. */
  void requireAll() {
    quorum = voters;
  }

  /** Returns the member that this one votes for, which is itself while it is a candidate. */
  long vote() {
    return vote;
  }

  /** Records the vote of a peer, and returns whether this member has won. */
  boolean receive(KnownPeer peer, long peerVote, long nowNanos) {
    long from = peer.memberId();
    if (vote != self && vote != from && nowNanos - voteRenewedNanos > VOTE_TIMEOUT_NANOS) {
      vote = self;
    }
    if (from < self && (vote == self || vote == from)) {
      vote = Math.min(from, peerVote);
      voteRenewedNanos = nowNanos;
      supporters.clear();
    }
    if (vote == self && peerVote == self) {
      supporters.put(from, peer);
    } else {
      supporters.remove(from);
    }
    return supporters.size() + 1 >= quorum;
  }

  /** Returns the peers that have voted for this member. */
  List<KnownPeer> supporters() {
    return List.copyOf(supporters.values());
  }
}
