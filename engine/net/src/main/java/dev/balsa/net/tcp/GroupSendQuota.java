package dev.balsa.net.tcp;

import dev.balsa.net.NetLimits;
import dev.balsa.node.turns.Quota;

/** Limits the bytes that one group may queue for one member. Thread-safe. */
public class GroupSendQuota {
  private final Quota urgentBytes;
  private final Quota bulkBytes;

  public GroupSendQuota(NetLimits limits, int percent) {
    this.urgentBytes = new Quota(limits.sizes().urgentBytesMax() / 100 * percent);
    this.bulkBytes = new Quota(limits.sizes().bulkBytesMax() / 100 * percent);
  }

  /** Reserves queue capacity for a message. Always succeeds if the queue is empty. */
  public boolean tryAcquire(Outgoing message) {
    Quota waiting = message.isUrgent() ? urgentBytes : bulkBytes;
    return waiting.tryAcquire(message.weight()) || waiting.tryAcquireIfUnused(message.weight());
  }

  /** Releases the capacity of a dequeued message. */
  void release(Outgoing message) {
    (message.isUrgent() ? urgentBytes : bulkBytes).release(message.weight());
  }
}
