package dev.balsa.groups;

import dev.balsa.core.Check;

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
}
