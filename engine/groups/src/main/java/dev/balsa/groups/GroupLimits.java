package dev.balsa.groups;

import dev.balsa.core.Check;

/**
 * Every bound of a {@link SharedTransport} beside those of its connections, checked once.
 *
 * @param groupsMax the most groups served at once; 1 to 100,000
 * @param sharePercent the share of one group in the queue for one member, {@link
 *     dev.balsa.net.NetLimits.Sizes#bulkBytesMax} and {@link
 *     dev.balsa.net.NetLimits.Sizes#urgentBytesMax} each, so that the flood of one leaves room for
 *     the others; one message always may wait; 1 to 100
 */
public record GroupLimits(int groupsMax, int sharePercent) {
  /** Fit for most programs. */
  public static final GroupLimits STANDARD = new GroupLimits(10_000, 25);

  /**
   * Checks every bound.
   *
   * @throws IllegalArgumentException naming the limit, its value and its range
   */
  public GroupLimits {
    Check.range("groupsMax", groupsMax, 1, 100_000);
    Check.range("sharePercent", sharePercent, 1, 100);
  }
}
