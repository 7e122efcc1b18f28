package dev.balsa.node.admission;

import static dev.balsa.node.admission.RefusalReason.NOT_FORMED;
import static dev.balsa.node.admission.RefusalReason.OTHER_BEGINNING;

import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.admission.Verdict.Refuse;
import org.jspecify.annotations.Nullable;

/**
 * The bootstrap id of a member, and the rules by which a restored member obtains one. Not
 * thread-safe.
 */
final class Formation {
  /*
   * Decision 0045. A restored member either draws the id with the votes of a majority, or adopts it
   * from a peer. A member with the id also remembers the data directories of that majority. A member
   * does not adopt an id from a peer that remembers another directory under its number. Any two
   * majorities share a number, so the members of a second restore cannot form a majority under the
   * id of the first.
   */
  private final Identity own;
  private final KnownPeers known;
  private final FounderElection election;
  private long bootstrapId;

  Formation(Identity own, int voters, KnownPeers known) {
    this.own = own;
    this.known = known;
    this.election = new FounderElection(own.memberId(), voters);
    this.bootstrapId = own.bootstrapId();
  }

  long bootstrapId() {
    return bootstrapId;
  }

  /** Returns the value for {@link Hello#founder}. */
  long founder() {
    return Bootstrap.isUnformed(bootstrapId) ? election.vote() : 0;
  }

  /** Takes the id of an admitted peer if this member waits to join and the peer has added it. */
  void admitted(Hello theirs) {
    if (bootstrapId == 0 && theirs.named()) {
      bootstrapId = theirs.identity().bootstrapId();
    }
  }

  /**
   * Processes a handshake, which may give this member its id. Two clusters may have the same name
   * and members with the same numbers; each would delete the other's entries as conflicts.
   *
   * @return why the peer must not connect, or null if it may
   */
  @Nullable Refuse check(Hello theirs, long nowNanos) {
    long there = theirs.identity().bootstrapId();
    boolean eitherUnformed = Bootstrap.isUnformed(bootstrapId) || Bootstrap.isUnformed(there);
    if (bootstrapId == 0 || there == 0) {
      return eitherUnformed ? notFormed() : null;
    }
    if (!eitherUnformed || !Bootstrap.haveSameOrigin(bootstrapId, there)) {
      return bootstrapId == there ? null : otherCluster(there);
    }
    if (!Bootstrap.isUnformed(there)) {
      return adopt(theirs);
    }
    if (Bootstrap.isUnformed(bootstrapId)
        && election.receive(theirs.identity().knownPeer(), theirs.founder(), nowNanos)) {
      election.supporters().forEach(known::learn);
      // Each start draws a random number. Its lowest bit is always set, so the upper half is used.
      bootstrapId = Bootstrap.formed(bootstrapId, own.lifeAt(own.bootCounter()) >>> Integer.SIZE);
    }
    return notFormed();
  }

  private @Nullable Refuse adopt(Hello theirs) {
    for (KnownPeer peer : theirs.known()) {
      if (MemberId.isSameNumber(peer.memberId(), own.memberId())
          && peer.directoryId() != own.directoryId()) {
        return new Refuse(
            OTHER_BEGINNING,
            ("member %s belongs to another restore of the same data, in which member %s has"
                    + " another data directory; stop the members of the restore that you have"
                    + " given up, and restore them again")
                .formatted(MemberId.text(theirs.identity().memberId()), own.memberId()));
      }
    }
    theirs.known().stream().filter(peer -> peer.memberId() != own.memberId()).forEach(known::learn);
    bootstrapId = theirs.identity().bootstrapId();
    return null;
  }

  private static Refuse notFormed() {
    return new Refuse(
        NOT_FORMED, "the restored cluster is still forming, which takes a majority of its members");
  }

  private Refuse otherCluster(long there) {
    return Refuse.of(
        OTHER_BEGINNING,
        "a member of the cluster that began as",
        Admission.hex(bootstrapId),
        Admission.hex(there),
        "their first starts named other members, or one was restored or recovered. Decide which"
            + " cluster stays; empty the data directories of the other one, and add its members"
            + " with 'balsa member add'");
  }
}
