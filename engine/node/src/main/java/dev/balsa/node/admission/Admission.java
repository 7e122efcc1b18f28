package dev.balsa.node.admission;

import static dev.balsa.node.admission.RefusalReason.ITSELF;
import static dev.balsa.node.admission.RefusalReason.PLACE_TAKEN;
import static dev.balsa.node.admission.RefusalReason.SAME_MEMBER;
import static dev.balsa.node.admission.RefusalReason.UNKNOWN_MEMBER;
import static dev.balsa.node.admission.RefusalReason.WRONG_CERTIFICATE;
import static dev.balsa.node.admission.RefusalReason.WRONG_CLUSTER;
import static dev.balsa.node.admission.RefusalReason.WRONG_GROUP;
import static dev.balsa.node.admission.RefusalReason.WRONG_MEMBER;

import dev.balsa.core.Configuration;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.admission.Verdict.Admit;
import dev.balsa.node.admission.Verdict.Refuse;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which peers may connect to a member, and at which addresses they are. It uses no socket,
 * clock, file or thread: the same calls give the same verdicts. Both sides of a connection use one.
 * Not safe for use by many threads.
 */
public final class Admission {
  /** Provisional peers with new numbers at a time; further ones are refused. */
  public static final int PROVISIONAL_MAX = 32;

  private final Identity own;
  private final long groupId;
  private final ConfiguredPeers configured;
  private final KnownPeers known;
  private final ProvisionalPeers provisional;
  private final Formation formation;
  private Map<Long, InetSocketAddress> members = Map.of();
  private Map<Long, InetSocketAddress> told = Map.of();

  /**
   * Begins with the knowledge of a process at its start.
   *
   * @param own the identity of this member
   * @param groupId the Raft group; it must be the same on all members
   * @param members the addresses of the other members
   * @param known the peers that the data directory remembers
   * @param places number of known peers that the data directory can keep
   */
  public Admission(
      Identity own,
      long groupId,
      Map<Long, InetSocketAddress> members,
      List<KnownPeer> known,
      int places) {
    this.own = own;
    this.groupId = groupId;
    this.configured = new ConfiguredPeers(own.memberId());
    this.known = new KnownPeers(known, places);
    this.provisional = new ProvisionalPeers();
    addresses(members);
    this.formation = new Formation(own, this.members.size() + 1, this.known);
  }

  /** The first message of this member on a connection to a peer. */
  public Hello hello(long member) {
    return new Hello(
        own.in(bootstrapId()),
        groupId,
        member,
        configured.include(member),
        configured.address(member),
        formation.founder(),
        known.kept());
  }

  /**
   * Decides whether a peer that dialled this member may connect. A peer that may is remembered.
   *
   * @param certified checks its certificate
   * @param former the existing connection of the same member
   */
  public Verdict judge(Hello theirs, Certified certified, Former former, long nowNanos) {
    Identity other = theirs.identity();
    Refuse refuse = checkCluster(theirs, certified);
    if (refuse != null) {
      return refuse;
    }
    boolean asksToJoin = provisional.memberBeside(other.memberId()) != null;
    InetSocketAddress address = provisional.address(theirs, own.memberId());
    refuse = checkMember(theirs, asksToJoin, address != null);
    if (refuse != null) {
      return refuse;
    }
    Verdict objection = known.objection(other, former);
    if (objection != null) {
      return objection;
    }
    // A changed data directory is checked first: an emptied one may have a newer list of members.
    refuse = formation.check(theirs, nowNanos);
    if (refuse != null) {
      return refuse;
    }
    boolean restarted = known.hasRestarted(other);
    known.remember(other);
    formation.admitted(theirs);
    if (address != null) {
      provisional.admit(other, address, nowNanos);
    }
    return new Admit(restarted, asksToJoin);
  }

  /** As {@link #judge}, for a peer that this member dialled. */
  public Verdict judgeAnswer(
      long dialled, Hello theirs, Certified certified, Former former, long nowNanos) {
    long answers = theirs.identity().memberId();
    if (answers != dialled && theirs.peerId() == own.memberId()) {
      return new Refuse(
          WRONG_MEMBER,
          "expected member "
              + dialled
              + " at "
              + peers().get(dialled)
              + ", got member "
              + answers
              + "; correct the peer addresses");
    }
    return judge(theirs, certified, former, nowNanos);
  }

  private @Nullable Refuse checkCluster(Hello theirs, Certified certified) {
    Identity other = theirs.identity();
    String objection = certified.objection(MemberId.number(other.memberId()));
    if (objection != null) {
      return new Refuse(WRONG_CERTIFICATE, objection);
    }
    if (other.clusterId() != own.clusterId()) {
      return Refuse.of(
          WRONG_CLUSTER,
          "cluster id",
          hex(own.clusterId()),
          hex(other.clusterId()),
          "member "
              + MemberId.text(other.memberId())
              + " belongs to another cluster; check its peer addresses and its data directory");
    }
    if (theirs.groupId() != groupId) {
      return Refuse.of(
          WRONG_GROUP, "group id", groupId, theirs.groupId(), "give all members the same group");
    }
    return null;
  }

  private @Nullable Refuse checkMember(Hello theirs, boolean asksToJoin, boolean isProvisional) {
    long other = theirs.identity().memberId();
    if (MemberId.isSameNumber(other, own.memberId())) {
      return itself(theirs.identity());
    }
    if (asksToJoin && !isProvisional) {
      return new Refuse(
          UNKNOWN_MEMBER,
          "expected member "
              + MemberId.number(other)
              + " with the data directory it had, got "
              + MemberId.text(other)
              + "; the leader lets its new directory in once the former one is known to be gone",
          true);
    }
    boolean isPeer = isProvisional || members.containsKey(other) || provisional.contains(other);
    Refuse taken = isPeer ? null : checkPlace(other);
    if (taken != null) {
      return taken;
    }
    if (theirs.peerId() != own.memberId()) {
      return wrongMember(theirs);
    }
    if (!isPeer) {
      return Refuse.of(
          UNKNOWN_MEMBER,
          "a member of " + peers().keySet(),
          "",
          other,
          "member "
              + MemberId.text(own.memberId())
              + " has no address for it; add it to the cluster first");
    }
    return null;
  }

  /**
   * A member that lost its data directory twice uses its plain number again, since it does not know
   * of the directory between.
   */
  private @Nullable Refuse checkPlace(long other) {
    if (MemberId.isSuccessor(other)) {
      return null;
    }
    for (long peer : peers().keySet()) {
      if (MemberId.isSameNumber(peer, other)) {
        return Refuse.of(
            PLACE_TAKEN,
            "member",
            MemberId.text(peer) + ", a later data directory that has the place of this number",
            MemberId.text(other),
            "start it with --rejoin (in a program: rejoining()) and an empty directory, or add it"
                + " as a new member");
      }
    }
    return null;
  }

  private Refuse wrongMember(Hello theirs) {
    String other = "member " + MemberId.text(theirs.identity().memberId());
    String dialled = MemberId.text(theirs.peerId());
    String self = MemberId.text(own.memberId());
    return Refuse.of(
        WRONG_MEMBER,
        "member id",
        dialled,
        self,
        MemberId.isSameNumber(theirs.peerId(), own.memberId())
            ? other + " does not know of this data directory yet, and will once a leader lets it in"
            : other
                + " has the address of member "
                + self
                + " for that of member "
                + dialled
                + "; correct its peer addresses");
  }

  private Refuse itself(Identity other) {
    if (other.directoryId() == own.directoryId()) {
      return new Refuse(
          ITSELF,
          "member "
              + MemberId.text(own.memberId())
              + " reached itself; one of its peer addresses is its own");
    }
    return new Refuse(
        SAME_MEMBER,
        "two processes call themselves member "
            + MemberId.text(own.memberId())
            + ": data directory id expected "
            + hex(own.directoryId())
            + ", got "
            + hex(other.directoryId())
            + "; stop one of them");
  }

  /**
   * Sets the newest configuration of a group. Its addresses take precedence over those of the
   * settings.
   */
  public void configured(long group, Configuration newest) {
    configured.configured(group, newest);
    known.configured(group, newest);
    members(MemberAddresses.merged(members, newest));
  }

  /** Ends the service of a group. */
  public void left(long group) {
    configured.configured(group, Configuration.NONE);
    known.configured(group, Configuration.NONE);
  }

  /** Sets the addresses of the other members. An entry for this member is ignored. */
  public void addresses(Map<Long, InetSocketAddress> newMembers) {
    told = Map.copyOf(newMembers);
    members(newMembers);
  }

  private void members(Map<Long, InetSocketAddress> newMembers) {
    Map<Long, InetSocketAddress> others = new TreeMap<>(newMembers);
    others.keySet().removeIf(member -> MemberId.isSameNumber(member, own.memberId()));
    members = Collections.unmodifiableMap(others);
    provisional.settle(members);
  }

  /** The last connection to a member was closed. */
  public void disconnected(long member) {
    provisional.disconnected(member);
  }

  /** The addresses of all members that may connect. */
  public Map<Long, InetSocketAddress> peers() {
    Map<Long, InetSocketAddress> all = new TreeMap<>(members);
    provisional.addTo(all);
    return all;
  }

  /**
   * A second address of a peer: the one from the settings, if the configuration names another. A
   * stopped cluster may be started at new addresses, and cannot write them into its log before its
   * members have found each other.
   *
   * @return null if there is no second address
   */
  public @Nullable InetSocketAddress otherAddress(long member) {
    InetSocketAddress given = told.get(MemberId.number(member));
    return given == null || given.equals(peers().get(member)) ? null : given;
  }

  /**
   * Whether a peer is provisional: it may stay only while it is connected, until a configuration
   * names it.
   */
  public boolean isProvisional(long member) {
    return provisional.contains(member);
  }

  /**
   * The provisional replacements whose last join request is at least {@code againNanos} old. Each
   * of them makes a new join request now.
   */
  public List<Identity> joinRequests(long nowNanos, long againNanos) {
    return provisional.joinRequests(nowNanos, againNanos);
  }

  /**
   * The known peers that the data directory must keep, the earliest met first. It always includes
   * the voters of the newest configurations, and of those before them.
   */
  public List<KnownPeer> known() {
    return known.kept();
  }

  /**
   * The bootstrap id of this member's cluster; 0 while the member waits to join one. It comes from
   * the first peer whose configuration names both. Negative until a restored cluster has formed. A
   * new value must be durable before the caller accepts a connection.
   */
  public long bootstrapId() {
    return formation.bootstrapId();
  }

  /**
   * Whether the refusal of a peer means that this data directory must never be used again.
   *
   * @param directoryId the data directory of the peer. Only a peer that was known when this process
   *     started counts; a stranger can refuse a connection and no more
   * @return why the directory is fenced, or null if the member may go on
   */
  public @Nullable FencedDirectory refused(RefusalReason reason, long directoryId) {
    FencedDirectory.Cause cause = reason.retires();
    long by = known.memberAtStart(directoryId);
    return cause == null || by == 0 ? null : new FencedDirectory(cause, by);
  }

  static String hex(long id) {
    return String.format("%016x", id);
  }
}
