package dev.balsa.node;

import dev.balsa.log.directory.MemberId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The rule by which a leader decides whether the cluster level can be raised.
 *
 * @param level the current level
 * @param members all members, including learners
 * @param builds the builds of the members that are connected, and of the member that checks
 */
public record UpgradeCheck(int level, List<Long> members, Map<Long, Build> builds) {
  /** Copies the collections. */
  public UpgradeCheck {
    members = List.copyOf(members);
    builds = Map.copyOf(builds);
  }

  /** Returns the highest level that all members are known to support, at least the current one. */
  public int available() {
    int lowest = members.stream().mapToInt(this::highestLevel).min().orElse(level);
    return Math.max(level, lowest);
  }

  /**
   * Returns the members that are disconnected or support no higher level. Returns an empty list if
   * no member is known to support a higher level, because there is nothing to upgrade to.
   */
  public List<Long> blockers() {
    List<Long> behind = members.stream().filter(id -> highestLevel(id) <= level).toList();
    return behind.size() == members.size() ? List.of() : behind;
  }

  private int highestLevel(long member) {
    Build build = builds.get(member);
    return build == null ? level : build.highestLevel();
  }

  /** Returns the message for a rejected upgrade, which names each of the {@link #blockers}. */
  public String rejection() {
    return "the cluster stays at level "
        + level
        + ", because "
        + blockers().stream().map(this::describe).collect(Collectors.joining(", and "))
        + "; start every member with the new version, or remove those that will not return";
  }

  private String describe(long member) {
    Build build = builds.get(member);
    return "member "
        + MemberId.text(member)
        + (build == null
            ? " is not connected"
            : " runs version %s, whose highest level is %d"
                .formatted(build.version(), build.highestLevel()));
  }
}
