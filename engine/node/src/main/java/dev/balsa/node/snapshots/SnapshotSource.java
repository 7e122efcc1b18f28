package dev.balsa.node.snapshots;

import dev.balsa.core.HardState;
import dev.balsa.node.Transport;
import java.util.List;

/**
 * Selects the member from which to request snapshots. It remains the same for as long as that
 * member responds, because the files of different members have different names.
 */
final class SnapshotSource {
  private final Transport transport;
  private final long timeoutNanos;
  private long member = HardState.NONE;
  private boolean awaiting;
  private long requestedNanos;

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
    if (!candidates.contains(member) || (awaiting && nowNanos - requestedNanos >= timeoutNanos)) {
      long last = member;
      member = candidates.stream().filter(c -> c > last).findFirst().orElse(candidates.getFirst());
      awaiting = false;
    }
    if (!awaiting) {
      awaiting = true;
      requestedNanos = nowNanos;
    }
    return member;
  }

  /** Called when a member has sent a chunk that this member accepted. */
  void sent(long from) {
    member = from;
    awaiting = false;
  }
}
