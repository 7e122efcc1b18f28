package dev.balsa.internal.duties;

import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.QuotaRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Generates the requests that keep the members' quotas in the replicated state up to date. Each
 * member records its own quota, and the leader deletes the records of former members. Reads no
 * clock and needs no responses. Not thread-safe.
 */
final class QuotaRecords {
  /** The store size at which the first record is written. Every member can hold a smaller store. */
  private static final long FIRST_RECORD_BYTES = 1 << 20;

  /** The retry delay, which gives a lagging member time to apply its own request. */
  private static final long RETRY_NANOS = 1_000_000_000;

  private final QuotaRequest own;
  private @Nullable Long sentNanos;

  QuotaRecords(QuotaRequest own) {
    this.own = own;
  }

  /** Returns whether polling must start. May be called from any thread. */
  boolean isNeeded(StoreView view) {
    return view.sizeBytes() >= FIRST_RECORD_BYTES || view.quotaBytes() != QuotaRequest.NONE;
  }

  /**
   * Returns the request to propose now, or null.
   *
   * @param members the numbers of the members in the latest configuration
   * @param nowNanos a monotonic clock
   */
  @Nullable QuotaRequest poll(StoreView view, List<Long> members, boolean isLeader, long nowNanos) {
    if (!isNeeded(view) || (sentNanos != null && nowNanos - sentNanos < RETRY_NANOS)) {
      return null;
    }
    QuotaRequest due = due(view, members, isLeader);
    if (due != null) {
      sentNanos = nowNanos;
    }
    return due;
  }

  private @Nullable QuotaRequest due(StoreView view, List<Long> members, boolean isLeader) {
    if (members.contains(own.member()) && !view.quotas().contains(own)) {
      return own;
    }
    for (QuotaRequest recorded : view.quotas()) {
      if (isLeader && !members.contains(recorded.member())) {
        return QuotaRequest.deletion(recorded.member());
      }
    }
    return null;
  }
}
