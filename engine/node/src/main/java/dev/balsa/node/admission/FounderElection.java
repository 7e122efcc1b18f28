package dev.balsa.node.admission;

import dev.balsa.log.directory.KnownPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the member of a restored cluster that draws its id. The votes travel in handshakes, which
 * the members repeat until the cluster has formed. Not thread-safe.
 */
final class FounderElection {
  /*
   * A member is a candidate until it hears from a member with a lower number, and then votes for
   * that one. It changes its vote only to follow a candidate that has withdrawn, or when its
   * candidate falls silent. So at most one candidate collects a majority.
   *
   * Safety does not depend on this. If a restart or a timeout lets two candidates win, their ids
   * differ, each member stores only one id, and only a majority with the same id can commit.
   */

  /** How long a vote outlives its candidate's last handshake; several rounds of retries. */
  static final long VOTE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final long self;
  private final int voters;
  private final Map<Long, KnownPeer> supporters = new TreeMap<>();
  private long vote;
  private long voteRenewedNanos;

  FounderElection(long self, int voters) {
    this.self = self;
    this.voters = voters;
    this.vote = self;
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
    return 2 * (supporters.size() + 1) > voters;
  }

  /** Returns the peers that have voted for this member. */
  List<KnownPeer> supporters() {
    return List.copyOf(supporters.values());
  }
}
