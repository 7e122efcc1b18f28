package dev.balsa.lab.page;

import dev.balsa.etcd.admin.Membership;
import dev.balsa.log.directory.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.node.ObjectNode;

/** Tracks the members of an observed cluster and turns changes into events. Thread-safe. */
final class MembershipEvents {
  /** The list is repeated at this interval for readers that missed the last change. */
  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final NodeNumbers numbers;
  private List<ObservedMember> members;
  private final Map<Long, String> names = new HashMap<>();
  private long reportedNanos;
  private boolean isReported;

  MembershipEvents(List<ObservedMember> initial, NodeNumbers numbers) {
    this.numbers = numbers;
    this.members = List.copyOf(initial);
    initial.forEach(member -> names.put(member.id(), member.name()));
  }

  /** Returns the IDs of the current members. */
  synchronized List<Long> ids() {
    return members.stream().map(ObservedMember::id).toList();
  }

  /**
   * Returns the fields of a {@code members} event if one is due.
   *
   * @param list the current members; empty if the polled member is still joining
   */
  synchronized Optional<ObjectNode> update(Membership list, long nowNanos) {
    // A member that has restarted without a quorum has not applied the names in its log.
    Membership.Builder named = list.toBuilder();
    for (Membership.Member.Builder row : named.getMembersBuilderList()) {
      if (row.getEtcdName().isEmpty()) {
        row.setEtcdName(names.getOrDefault(MemberId.number(row.getId()), ""));
      }
    }
    List<ObservedMember> polled = ClusterSearch.members(named.build(), Map.of());
    boolean isDue =
        !isReported || !polled.equals(members) || nowNanos - reportedNanos > REPEAT_NANOS;
    if (polled.isEmpty() || !isDue) {
      return Optional.empty();
    }
    members = List.copyOf(polled);
    members.forEach(member -> names.put(member.id(), member.name()));
    isReported = true;
    reportedNanos = nowNanos;
    return Optional.of(
        Recording.JSON
            .createObjectNode()
            .set("members", Recording.JSON.readTree(Recording.members(members, numbers))));
  }
}
