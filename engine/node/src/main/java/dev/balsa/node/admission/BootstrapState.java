package dev.balsa.node.admission;

import static dev.balsa.node.admission.RejectionReason.BOOTSTRAP_MISMATCH;
import static dev.balsa.node.admission.RejectionReason.NOT_FORMED;

import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.admission.Verdict.Reject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The bootstrap ID of a member, and the rules by which a restored member obtains one and a member
 * without data waits for the others. Not thread-safe.
 */
final class BootstrapState {
  /*
   * A restored member either generates the ID with the votes of a majority, or adopts it from a
   * peer. A member that has the ID also records the data directories of that majority. A member
   * does not adopt an ID from a peer that has recorded a different directory for its number. Any
   * two majorities overlap, so the members of a second restore cannot form a majority under the ID
   * of the first (docs/design/membership.md#restored-clusters).
   *
   * A majority that has lost its data looks like a new cluster, and only the remaining members can
   * tell the difference. After requireAll, a member therefore admits no peer until it has heard of
   * every initial voter from peers that do not know it by another directory. It records no peer
   * before that, so it waits again after a restart, and vouches for nobody in its own handshakes.
   */
  private final Identity own;
  private final KnownPeers known;
  private final FounderElection election;
  private final Set<Long> awaited = new ConcurrentSkipListSet<>();
  private final Map<Long, KnownPeer> present = new TreeMap<>();
  private boolean requiresAll;
  private long bootstrapId;

  BootstrapState(Identity own, int voters, KnownPeers known) {
    this.own = own;
    this.known = known;
    this.election = new FounderElection(own.memberId(), voters);
    this.bootstrapId = own.bootstrapId();
  }

  /** See {@link Admission#requireAll}. */
  void requireAll(List<Long> initialVoters) {
    requiresAll = true;
    if (Bootstrap.isUnformed(bootstrapId)) {
      election.requireAll();
    } else {
      awaited.addAll(initialVoters);
      awaited.remove(own.memberId());
    }
  }

  /**
   * Returns whether a peer knows that this member has lost its data, or that of its replacement.
   * The handshake must continue, so that the peer can say so, but the peer must not be recorded.
   */
  boolean isDisputedBy(Hello theirs) {
    return requiresAll
        && theirs.known().stream()
            .filter(peer -> MemberId.number(peer.memberId()) == own.memberId())
            .anyMatch(peer -> peer.directoryId() != own.directoryId());
  }

  /** See {@link Admission#awaited}. */
  List<Long> awaited() {
    return awaited.stream().toList();
  }

  long bootstrapId() {
    return bootstrapId;
  }

  /** Returns the value for {@link Hello#founder}. */
  long founder() {
    return Bootstrap.isUnformed(bootstrapId) ? election.vote() : 0;
  }

  /**
   * Adopts the ID of an admitted peer if this member is waiting to join and the peer has added it.
   */
  void admitted(Hello theirs) {
    if (bootstrapId == 0 && theirs.named()) {
      bootstrapId = theirs.identity().bootstrapId();
    }
  }

  /**
   * Processes a handshake, which may give this member its ID. Two clusters may have the same name
   * and member numbers; if they connected, each would delete the other's entries as conflicts.
   *
   * @return the rejection, or null if the peer may connect
   */
  @Nullable Reject check(Hello theirs, long nowNanos) {
    long there = theirs.identity().bootstrapId();
    boolean eitherUnformed = Bootstrap.isUnformed(bootstrapId) || Bootstrap.isUnformed(there);
    if (bootstrapId == 0 || there == 0) {
      return eitherUnformed ? notFormed() : checkAllPresent(theirs);
    }
    if (!eitherUnformed || !Bootstrap.haveSameOrigin(bootstrapId, there)) {
      return bootstrapId == there ? checkAllPresent(theirs) : otherCluster(there);
    }
    if (!Bootstrap.isUnformed(there)) {
      return adopt(theirs);
    }
    if (Bootstrap.isUnformed(bootstrapId)
        && election.receive(theirs.identity().knownPeer(), theirs.founder(), nowNanos)) {
      election.supporters().forEach(known::learn);
      // The incarnation ID is random, but its lowest bit is always set, so use the upper half.
      bootstrapId =
          Bootstrap.formed(bootstrapId, own.incarnationAt(own.bootCounter()) >>> Integer.SIZE);
    }
    return notFormed();
  }

  private @Nullable Reject checkAllPresent(Hello theirs) {
    if (awaited.isEmpty() || isDisputedBy(theirs)) {
      return null;
    }
    List<KnownPeer> peers = new ArrayList<>(theirs.known());
    peers.add(theirs.identity().knownPeer());
    for (KnownPeer peer : peers) {
      long number = MemberId.number(peer.memberId());
      if (awaited.remove(number) || present.containsKey(number)) {
        present.put(number, peer);
      }
    }
    if (!awaited.isEmpty()) {
      return new Reject(
          NOT_FORMED,
          ("member %s has no data and is waiting for members %s; this cluster forms only when "
                  + "all its initial members are present")
              .formatted(own.memberId(), awaited));
    }
    present.values().forEach(known::learn);
    return null;
  }

  private @Nullable Reject adopt(Hello theirs) {
    for (KnownPeer peer : theirs.known()) {
      if (MemberId.isSameNumber(peer.memberId(), own.memberId())
          && peer.directoryId() != own.directoryId()) {
        return new Reject(
            BOOTSTRAP_MISMATCH,
            ("member %s belongs to another restore of the same data, in which member %s "
                    + "has a different data directory; stop the members of the abandoned "
                    + "restore, and restore them again")
                .formatted(MemberId.text(theirs.identity().memberId()), own.memberId()));
      }
    }
    theirs.known().stream().filter(peer -> peer.memberId() != own.memberId()).forEach(known::learn);
    bootstrapId = theirs.identity().bootstrapId();
    return null;
  }

  private Reject notFormed() {
    return new Reject(
        NOT_FORMED,
        "the restored cluster is still forming, which requires %s of its members"
            .formatted(requiresAll ? "all" : "a majority"));
  }

  private Reject otherCluster(long there) {
    return Reject.of(
        BOOTSTRAP_MISMATCH,
        "a member of the cluster with bootstrap id",
        Admission.hex(bootstrapId),
        Admission.hex(there),
        "they were bootstrapped with different members, or one was restored or "
            + "recovered, or they were restored with different data or options. "
            + "Choose the cluster to keep, empty the data directories of the "
            + "other, and add its members with 'balsa member add'");
  }
}
