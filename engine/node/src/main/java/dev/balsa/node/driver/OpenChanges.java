package dev.balsa.node.driver;

import static dev.balsa.node.driver.ChangeRules.hasNumber;

import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.MembershipTarget;
import dev.balsa.node.Build;
import dev.balsa.node.MembershipView;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.Transport;
import dev.balsa.node.UpgradeCheck;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.NodeRequest;
import dev.balsa.node.agents.NodeRequest.MemberChange;
import dev.balsa.node.agents.RequestErrors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tracks the membership changes and upgrades that this member makes as leader, from the first
 * appended entry until completion (dissertation chapter 4). Confined to the consensus loop.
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

  /** A change for the core, with its request, the previous members, and the level to reach. */
  record RequestedChange(
      NodeRequest<MembershipView> request,
      MembershipTarget before,
      MembershipTarget target,
      int level)
      implements OpenRequests.Open {}

  private final long self;
  private final Build build;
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
      long self,
      Build build,
      MembershipView members,
      Transport transport,
      List<ApplierMessage> toApplier) {
    this.transport = transport;
    this.self = self;
    this.build = build;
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
    requireLeader(leads, leader);
    MembershipTarget before = MembershipTarget.from(members.configuration());
    try {
      MembershipTarget target = request.change().apply(before);
      new ChangeRules(members.configuration(), transport).check(target);
      return new RequestedChange(request, before, target, members.configuration().level());
    } catch (NotDone explained) {
      throw explained;
    } catch (RuntimeException wrong) {
      throw RequestErrors.rejected(String.valueOf(wrong.getMessage()));
    }
  }

  /**
   * Computes the level for the core, in the turn in which it receives it. The check of the builds
   * does not make that safe, because a member can be restarted with an older build at any time;
   * such a member stops when it learns of the commit.
   *
   * @throws NotDone if this member is not the leader or the level cannot be raised
   */
  RequestedChange prepare(NodeRequest.Upgrade request, boolean leads, long leader) {
    requireLeader(leads, leader);
    if (!members.isCommitted()) {
      // The entry may be a raise, whose outcome decides this request.
      throw RequestErrors.changeInProgress(NotDone.Reason.OVERLOADED);
    }
    UpgradeCheck check = upgradeCheck();
    int levelMax = request.levelMax() == 0 ? Integer.MAX_VALUE : request.levelMax();
    int level = Math.max(check.level(), Math.min(check.available(), levelMax));
    if (levelMax > check.level() && !check.blockers().isEmpty()) {
      throw RequestErrors.rejected(check.rejection());
    } else if (members.configuration().isStaging() && level > check.level()) {
      throw RequestErrors.changeInProgress(NotDone.Reason.REJECTED);
    }
    MembershipTarget same = MembershipTarget.from(members.configuration());
    return new RequestedChange(request, same, same, level);
  }

  private void requireLeader(boolean leads, long leader) {
    if (members.configuration().isNone()) {
      throw RequestErrors.notAdded(self);
    }
    if (!leads) {
      throw RequestErrors.notLeader(self, leader);
    }
  }

  UpgradeCheck upgradeCheck() {
    Configuration configuration = members.configuration();
    Map<Long, Build> builds = new HashMap<>();
    for (long member : configuration.members()) {
      Build its = member == self ? build : transport.build(member);
      if (its != null) {
        builds.put(member, its);
      }
    }
    return new UpgradeCheck(configuration.level(), configuration.members(), builds);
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
    return end.level() >= change.level()
        && target.voters().stream()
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
    List<NodeRequest<?>> finished = new ArrayList<>();
    for (var changes = byIndex.values().iterator(); changes.hasNext(); ) {
      NodeRequest<?> request = changes.next().request();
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
