package dev.balsa.node.snapshots;

import dev.balsa.core.HardState;
import dev.balsa.node.Transport;
import java.util.List;

/**
 * Selects the member from which to request snapshots. It remains the same for as long as that
 * member responds, because the files of different members have different names.
 *
 * <p>The applier waits for the snapshot, so if no member sends one, the requests pause for a while
 * and the applier catches up. The series of requests last 2, 2, 4 and 8 timeouts and then repeat,
 * because a snapshot that takes long to write is useless once the applier has passed it.
 */
final class SnapshotSource {
  private static final int TIMEOUTS_PER_PAUSE = 4;
  private static final int TIMEOUTS_MAX = 16;

  private final Transport transport;
  private final long timeoutNanos;
  private long member = HardState.NONE;
  private boolean awaiting;
  private long requestedNanos;
  private int timeouts;
  private long resumeNanos = Long.MIN_VALUE;

  /** Creates a source that moves on from a member that sends nothing within the timeout. */
  SnapshotSource(Transport transport, long timeoutNanos) {
    this.transport = transport;
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Returns the member to which to send a request now.
   *
   * @param others the other members in ascending order; at least one
   */
  long select(List<Long> others, long nowNanos) {
    List<Long> connected = others.stream().filter(transport::isConnected).toList();
    List<Long> candidates = connected.isEmpty() ? others : connected;
    boolean hasTimedOut = awaiting && nowNanos - requestedNanos >= timeoutNanos;
    if (hasTimedOut) {
      timeouts = timeouts % TIMEOUTS_MAX + 1;
      if (timeouts > 1 && Integer.bitCount(timeouts) == 1) {
        resumeNanos = nowNanos + TIMEOUTS_PER_PAUSE * timeoutNanos;
      }
    }
    if (!candidates.contains(member) || hasTimedOut) {
      long last = member;
      member = candidates.stream().filter(c -> c > last).findFirst().orElse(candidates.getFirst());
      awaiting = false;
    }
    if (!awaiting && !isPaused(nowNanos)) {
      awaiting = true;
      requestedNanos = nowNanos;
    }
    return member;
  }

  /** Returns whether a snapshot should not be expected now. */
  boolean isPaused(long nowNanos) {
    return nowNanos < resumeNanos;
  }

  /** Called when a member has sent a chunk that this member accepted. */
  void sent(long from) {
    timeouts = 0;
    resumeNanos = Long.MIN_VALUE;
    member = from;
    awaiting = false;
  }
}
