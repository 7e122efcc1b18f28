package dev.balsa.internal.monitoring;

import dev.balsa.MemberStatus;
import dev.balsa.MemberStatus.Role;
import dev.balsa.MemberVersion;
import dev.balsa.core.Configuration;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.internal.running.RunningMember;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.Build;
import dev.balsa.node.Divergence;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RepairStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the public status of a member, including the reasons that it is unhealthy. */
public final class MemberHealth {
  /** Writes are rejected before they exceed the quota, so a full store stays just below it. */
  private static final double QUOTA_USED_MAX = 0.95;

  private MemberHealth() {}

  public static MemberStatus status(RunningMember member, MemberSettings settings) {
    NodeStatus node = member.node().status();
    StoreView store = member.store().view();
    StoreLimits limits = settings.store();
    long storeBytes = MemberGauge.STORE_BYTES.read(node, store, limits);
    long quotaBytes = store.quotaBytes(limits);
    List<String> problems = problems(node, member.node().availability().problem());
    if (node.phase() == NodeStatus.Phase.RUNNING) {
      List<Long> awaited = member.awaitedMembers();
      if (!awaited.isEmpty()) {
        problems.addFirst(waiting(awaited));
      }
      Divergence divergence = member.node().unresolvedDivergence();
      if (divergence != null) {
        problems.add(
            ("The members' states have diverged, and no majority agrees: %s. Check that the state"
                    + " machines are deterministic, and restore a backup of the correct state.")
                .formatted(divergence.describe()));
      }
      problems.addAll(storeProblems(node, store, limits));
    }
    Optional.ofNullable(member.machines().snapshotProblem()).ifPresent(problems::add);
    Configuration members = node.members().configuration();
    List<Long> voters = numbers(members.electorate());
    return new MemberStatus(
        MemberId.number(node.member()),
        role(node),
        node.term(),
        node.leader() == HardState.NONE || node.phase() != NodeStatus.Phase.RUNNING
            ? OptionalLong.empty()
            : OptionalLong.of(MemberId.number(node.leader())),
        voters,
        numbers(members.members()).stream().filter(id -> !voters.contains(id)).toList(),
        node.commitIndex(),
        node.appliedIndex(),
        storeBytes,
        quotaBytes,
        node.levels().level(),
        versions(node),
        problems);
  }

  /** Returns the sentence for a member that waits for others to form a new cluster. */
  public static String waiting(List<Long> awaited) {
    return ("The member has no data, and is waiting for members %s to form a new cluster. If the"
            + " cluster already exists, check that the data directory is mounted.")
        .formatted(awaited);
  }

  private static List<MemberVersion> versions(NodeStatus node) {
    Map<Long, Build> builds = new TreeMap<>();
    node.levels().peerBuilds().forEach((id, build) -> builds.put(MemberId.number(id), build));
    builds.put(MemberId.number(node.member()), node.levels().build());
    List<MemberVersion> versions = new ArrayList<>();
    builds.forEach(
        (id, build) -> versions.add(new MemberVersion(id, build.version(), build.highestLevel())));
    return versions;
  }

  private static List<Long> numbers(List<Long> ids) {
    return ids.stream().map(MemberId::number).distinct().sorted().toList();
  }

  private static Role role(NodeStatus node) {
    if (node.phase() != NodeStatus.Phase.RUNNING) {
      return Role.STOPPED;
    }
    if (node.role() == RoleName.LEADER) {
      return Role.LEADER;
    }
    if (!node.members().configuration().electorate().contains(node.member())) {
      return Role.LEARNER;
    }
    return node.role() == RoleName.FOLLOWER ? Role.FOLLOWER : Role.CANDIDATE;
  }

  private static List<String> problems(NodeStatus node, @Nullable String unavailable) {
    List<String> problems = new ArrayList<>();
    if (node.phase() != NodeStatus.Phase.RUNNING) {
      problems.add(
          switch (node.phase()) {
            case REMOVED -> "The member was removed from the cluster.";
            case FAILED -> "The member has stopped after a failure; see its log.";
            default -> "The member has stopped.";
          });
      return problems;
    }
    Configuration members = node.members().configuration();
    if (node.leader() == HardState.NONE) {
      problems.add(
          members.isNone()
              ? "The member is waiting to be added to the cluster."
              : "The member has no leader; a majority of the voters must be reachable.");
    } else if (!members.isMember(node.member())
        || (members.next().contains(node.member()) && role(node) == Role.LEARNER)) {
      problems.add("The member is catching up with the leader.");
    } else if (unavailable != null && !node.diskFull()) {
      problems.add("The member is unavailable, because " + unavailable + ".");
    }
    RepairStatus repair = node.repair();
    if (repair != null && node.repairing()) {
      problems.add(repair.text());
    }
    if (node.diskFull()) {
      problems.add("The disk is full; free space in the data directory's file system.");
    }
    return problems;
  }

  /** Returns how to get a larger quota, as a clause that names the bound that applies. */
  public static String quotaAdvice(StoreView store, StoreLimits limits) {
    for (QuotaRequest each : store.quotas()) {
      if (each.quotaBytes() == store.quotaBytes() && store.quotaBytes() < limits.storeBytesMax()) {
        return "follow the advice of member " + each.member() + ", which has the smallest quota";
      }
    }
    return limits.storeBytesMax() == limits.volumeQuotaBytes()
        ? "enlarge this member's volume, which caps the quota, and then restart the member"
        : "raise the configured quota and restart, on every member";
  }

  /** Returns the reasons that the store rejects writes, each with its remedy. */
  public static List<String> storeProblems(NodeStatus node, StoreView store, StoreLimits limits) {
    List<String> problems = new ArrayList<>();
    long storeBytes = MemberGauge.STORE_BYTES.read(node, store, limits);
    if (storeBytes >= QUOTA_USED_MAX * store.quotaBytes(limits)) {
      boolean keepsHistory = limits.historyBytesMax() == StoreLimits.HISTORY_UNLIMITED;
      problems.add(
          "The store uses %d of its quota of %d bytes; delete data%s or %s."
              .formatted(
                  storeBytes,
                  store.quotaBytes(limits),
                  keepsHistory ? " and then run 'etcdctl compact' with the latest revision," : "",
                  quotaAdvice(store, limits)));
    }
    store.alarms().stream()
        .filter(alarm -> !alarm.equals(Alarm.QUOTA))
        .map(alarm ->
            "A client has raised the %s alarm. To allow writes, run 'etcdctl alarm disarm'."
                .formatted(alarm.type()))
        .distinct()
        .forEach(problems::add);
    return problems;
  }
}
