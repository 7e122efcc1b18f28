package dev.balsa.internal.member;

import dev.balsa.MemberStatus;
import dev.balsa.MemberStatus.Role;
import dev.balsa.MemberVersion;
import dev.balsa.core.Configuration;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.Build;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RepairStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Builds the public status of a member, including the reasons that it is unhealthy. */
final class MemberHealth {
  /** A member with more unapplied committed entries than this is catching up, as in etcd. */
  static final long APPLY_LAG_ENTRIES_MAX = 5_000;

  /** Writes are rejected before they exceed the quota, so a full store stays just below it. */
  private static final double QUOTA_USED_MAX = 0.95;

  private MemberHealth() {}

  static MemberStatus status(RunningMember member, MemberSettings settings) {
    NodeStatus node = member.node().status();
    StoreView store = member.store().view();
    StoreLimits limits = settings.store();
    long storeBytes = MemberGauge.STORE_BYTES.read(node, store, limits);
    long quotaBytes = store.quotaBytes(limits);
    List<String> problems = problems(node, storeBytes, quotaBytes);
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

  static List<String> problems(NodeStatus node, long storeBytes, long quotaBytes) {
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
        || (members.next().contains(node.member()) && role(node) == Role.LEARNER)
        || node.commitIndex() - node.appliedIndex() > APPLY_LAG_ENTRIES_MAX) {
      problems.add("The member is catching up with the leader.");
    }
    RepairStatus repair = node.repair();
    if (repair != null && node.repairing()) {
      problems.add(repair.text());
    }
    if (node.diskFull()) {
      problems.add("The disk is full; free space in the data directory's file system.");
    }
    if (storeBytes >= QUOTA_USED_MAX * quotaBytes) {
      problems.add(
          "The store uses %d of its quota of %d bytes; delete data or raise the quota."
              .formatted(storeBytes, quotaBytes));
    }
    return problems;
  }
}
