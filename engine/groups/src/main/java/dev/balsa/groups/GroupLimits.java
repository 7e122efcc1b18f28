package dev.balsa.groups;

import dev.balsa.core.Check;
import dev.balsa.core.Settings;
import dev.balsa.net.NetLimits;
import dev.balsa.node.NodeSettings;

/**
 * The per-group limits of a {@link SharedTransport}.
 *
 * @param groupsMax the maximum number of groups; 1 to 100,000
 * @param sharePercent the percentage of a peer's send queue ({@link
 *     dev.balsa.net.NetLimits.Sizes#bulkBytesMax} and {@link
 *     dev.balsa.net.NetLimits.Sizes#urgentBytesMax} each) that one group may use, so that a busy
 *     group cannot starve the others; a group can always queue one message; 1 to 100
 */
public record GroupLimits(int groupsMax, int sharePercent) {
  /** The default limits. */
  public static final GroupLimits DEFAULT = new GroupLimits(10_000, 25);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if a limit is out of range
   */
  public GroupLimits {
    Check.range("groupsMax", groupsMax, 1, 100_000);
    Check.range("sharePercent", sharePercent, 1, 100);
  }

  /**
   * Returns a group's settings with windows that fit in its share of a send queue. The transport
   * drops what exceeds the share, and the follower then discards the rest of the window.
   *
   * <p>Entries get half of the share, because the last message may exceed the window. A snapshot
   * gets an eighth, because a member that returns may need one for many groups at the same time.
   */
  NodeSettings fit(NodeSettings settings, NetLimits network) {
    long shareBytes = network.sizes().bulkBytesMax() * sharePercent / 100;
    Settings consensus = settings.consensus();
    long windowBytes =
        Math.clamp(shareBytes / 2, consensus.appendBytesMax(), consensus.windowBytesMax());
    return settings
        .withConsensus(consensus.withWindowBytes(windowBytes))
        .withSnapshots(settings.snapshots().limitedTo(shareBytes / 8));
  }
}
