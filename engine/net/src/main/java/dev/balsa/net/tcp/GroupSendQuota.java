package dev.balsa.net.tcp;

import dev.balsa.net.NetLimits;
import dev.balsa.node.turns.Quota;

/** The bytes of one group that may wait for one member. Safe for use by many threads. */
public class GroupSendQuota {
  private final Quota urgentBytes;
  private final Quota bulkBytes;

  public GroupSendQuota(NetLimits limits, int percent) {
    this.urgentBytes = new Quota(limits.sizes().urgentBytesMax() / 100 * percent);
    this.bulkBytes = new Quota(limits.sizes().bulkBytesMax() / 100 * percent);
  }

  /** Finds room for a message; there always is for one. */
  public boolean take(Outgoing message) {
    Quota waiting = message.isUrgent() ? urgentBytes : bulkBytes;
    return waiting.take(message.weight()) || waiting.takeAlone(message.weight());
  }

  /** Gives back the room of a message that does not wait any more. */
  void release(Outgoing message) {
    (message.isUrgent() ? urgentBytes : bulkBytes).give(message.weight());
  }
}
