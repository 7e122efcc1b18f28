package dev.balsa.node.admission;

import dev.balsa.core.ClusterLevel;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.Build;
import dev.balsa.node.admission.Verdict.Reject;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The cluster levels in force, which the builds of peers must support. Not thread-safe. */
final class RequiredLevels {
  private final ConfiguredPeers configured;
  private final Map<Long, Integer> groups = new TreeMap<>();
  private int all = ClusterLevel.FIRST;

  RequiredLevels(ConfiguredPeers configured) {
    this.configured = configured;
  }

  void raise(int level) {
    all = Math.max(all, level);
  }

  void raise(long group, int level) {
    groups.merge(group, level, Math::max);
  }

  void left(long group) {
    groups.remove(group);
  }

  @Nullable Reject check(long member, Build build) {
    int required = all;
    for (Map.Entry<Long, Integer> group : groups.entrySet()) {
      if (group.getValue() > required && configured.include(group.getKey(), member)) {
        required = group.getValue();
      }
    }
    if (build.supports(required)) {
      return null;
    }
    String text =
        ("the cluster is at level %d, but %s runs Balsa %s, which supports levels up to %d;"
                + " run a newer version there")
            .formatted(
                required,
                member == 0 ? "the caller" : "member " + MemberId.text(member),
                build.version(),
                build.highestLevel());
    return new Reject(RejectionReason.BUILD_TOO_OLD, text, false, required);
  }
}
