package dev.balsa.node.driver;

import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.Effect;
import dev.balsa.core.MembershipTarget;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.Build;
import dev.balsa.node.MembershipView;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.Transport;
import dev.balsa.node.admission.MemberAddresses;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.NodeRequest.MemberChange;
import dev.balsa.node.agents.RequestErrors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tracks the membership changes requested through this member, from the first appended entry until
 * completion (dissertation chapter 4). Confined to the consensus loop.
 */
final class OpenChanges {
  /*
   * A change is computed from the current configuration in the turn in which the core receives it.
   * Two clients that each add a member therefore do not overwrite each other: the second change
   * includes the first, and both succeed together. Only the leader computes changes, because other
   * members may have a stale configuration.
   *
   * An appended change either continues under the next leader or is rolled back. Determining which
   * requires following every configuration, which clients can do equally well, so their requests
   * complete as "unknown" when this member loses leadership.
   */

  /** A change for the core, with its request and the previous members. */
  record RequestedChange(MemberChange request, MembershipTarget before, MembershipTarget target)
      implements OpenRequests.Open {}

  private final long self;
  private final Transport transport;
  private final List<ApplierMessage> toApplier;
  private final NavigableMap<Long, RequestedChange> byIndex = new TreeMap<>();
  private MembershipView members;

  /**
   * Creates an empty table.
   *
   * @param members the members at startup
   */
  OpenChanges(
      long self, MembershipView members, Transport transport, List<ApplierMessage> toApplier) {
    this.transport = transport;
    this.self = self;
    this.members = members;
    this.toApplier = toApplier;
  }

  /** Returns the current members. */
  MembershipView members() {
    return members;
  }

  /**
   * Computes the change for the core.
   *
   * @throws NotDone if this member is not the leader or the change is invalid
   */
  RequestedChange prepare(MemberChange request, boolean leads, long leader) {
    if (members.configuration().isNone()) {
      throw RequestErrors.notAdded(self);
    }
    if (!leads) {
      throw RequestErrors.notLeader(self, leader);
    }
    MembershipTarget before = MembershipTarget.from(members.configuration());
    MembershipTarget change;
    try {
      change = request.change().apply(before);
      checkAddresses(change);
    } catch (NotDone explained) {
      throw explained;
    } catch (RuntimeException wrong) {
      throw RequestErrors.rejected(String.valueOf(wrong.getMessage()));
    }
    checkCopies(change);
    checkBuilds(before, change);
    return new RequestedChange(request, before, change);
  }

  /**
   * An added member that is too old stops as soon as the entry is appended. The build of a member
   * that is not connected is unknown.
   */
  private void checkBuilds(MembershipTarget before, MembershipTarget change) {
    int level = members.configuration().level();
    for (long id : Stream.concat(change.voters().stream(), change.learners().stream()).toList()) {
      boolean isAdded = !before.voters().contains(id) && !before.learners().contains(id);
      Build build = isAdded ? transport.build(id) : null;
      if (build != null && !build.supports(level)) {
        throw RequestErrors.rejected(
            ("cannot add member %s, because it runs version %s, whose highest level is %d, and the"
                    + " cluster is at level %d; restart it with a newer version first")
                .formatted(MemberId.text(id), build.version(), build.highestLevel(), level));
      }
    }
  }

  /**
   * Learners make a cluster look larger than it is, so an operator may remove a voter without
   * noticing that one copy of the data remains. A replacement needs no check: the old voter stays
   * until the new one has caught up.
   */
  private void checkCopies(MembershipTarget change) {
    Configuration now = members.configuration();
    boolean removesVoter =
        now.voters().stream()
            .anyMatch(id ->
                now.targetVoters().contains(id)
                    && !change.voters().contains(id)
                    && !change.learners().contains(id));
    if (removesVoter
        && change.voters().size() == 1
        && now.voters().containsAll(change.voters())
        && !change.learners().isEmpty()
        && change.learners().stream().noneMatch(transport::isConnected)) {
      throw new NotDone(
          NotDone.Obstacle.SINGLE_COPY,
          "this removal would leave a single copy of the data, because the learners are not"
              + " running; start them, or remove them first");
    }
  }

  /** Checks that no two members have the same address. */
  private void checkAddresses(MembershipTarget change) {
    Map<Long, String> addresses = new TreeMap<>();
    for (Address each : members.configuration().addresses()) {
      addresses.put(each.member(), each.address());
    }
    for (Address each : change.addresses()) {
      addresses.put(each.member(), each.address());
    }
    Map<String, Long> taken = new HashMap<>();
    addresses.forEach((member, address) -> {
      boolean stays = change.voters().contains(member) || change.learners().contains(member);
      for (String each : MemberAddresses.split(address)) {
        Long other = stays ? taken.put(each, member) : null;
        if (other != null) {
          throw new IllegalArgumentException(
              "members " + other + " and " + member + " would have the same address " + each);
        }
      }
    });
  }

  /** Called when the core has appended the first configuration of a change. */
  void appended(RequestedChange change, long index) {
    byIndex.put(index, change);
  }

  /** Called when the configuration changes or is committed. */
  void changed(Effect.ConfigurationChanged effect) {
    members = new MembershipView(effect.configuration(), effect.index(), effect.committed());
    if (!members.isCommitted() || members.configuration().isJoint()) {
      return;
    }
    Map<Long, RequestedChange> finished = byIndex.headMap(effect.index(), true);
    finished.values().removeIf(this::complete);
  }

  /** Completes a change that is done, even if others are in progress, or that was superseded. */
  private boolean complete(RequestedChange change) {
    if (isDone(change, members.configuration())) {
      toApplier.add(new ApplierMessage.Succeeded<>(change.request(), members));
      return true;
    }
    if (members.isChanging()) {
      return false;
    }
    toApplier.add(
        new ApplierMessage.Failed(
            List.of(change.request()),
            RequestErrors.rejected("superseded by another membership change")));
    return true;
  }

  /**
   * Returns whether the membership satisfies the change, even if another change achieved that. A
   * new member may have joined with a later data directory than the change specified.
   */
  private static boolean isDone(RequestedChange change, Configuration end) {
    MembershipTarget before = change.before();
    MembershipTarget target = change.target();
    return target.voters().stream()
            .allMatch(id -> before.voters().contains(id) || hasNumber(end.voters(), id))
        && target.learners().stream()
            .allMatch(id ->
                before.learners().contains(id)
                    || (hasNumber(end.learners(), id) && !hasNumber(end.voters(), id)))
        && Stream.concat(before.voters().stream(), before.learners().stream())
            .allMatch(id ->
                target.voters().contains(id)
                    || target.learners().contains(id)
                    || !end.isMember(id));
  }

  private static boolean hasNumber(Collection<Long> members, long id) {
    return members.stream().anyMatch(member -> MemberId.isSameNumber(member, id));
  }

  /** Times out expired requests. Their changes continue. */
  void expire(long nowNanos) {
    complete(
        nowNanos,
        "the membership change timed out, because a new voter has not caught up or no "
            + "majority is responding; it is still in progress");
  }

  /** Fails all requests, because this member can no longer track their changes. */
  void failAll(String reason) {
    complete(Long.MAX_VALUE, reason);
  }

  private void complete(long nowNanos, String reason) {
    List<MemberChange> finished = new ArrayList<>();
    for (var changes = byIndex.values().iterator(); changes.hasNext(); ) {
      MemberChange request = changes.next().request();
      if (request.deadlineNanos() <= nowNanos) {
        changes.remove();
        finished.add(request);
      }
    }
    if (!finished.isEmpty()) {
      toApplier.add(new ApplierMessage.Failed(finished, new Unknown(reason)));
    }
  }

  /** Returns the earliest deadline, or {@link Long#MAX_VALUE}. */
  long deadlineNanos() {
    long earliestNanos = Long.MAX_VALUE;
    for (RequestedChange change : byIndex.values()) {
      earliestNanos = Math.min(earliestNanos, change.request().deadlineNanos());
    }
    return earliestNanos;
  }
}
