package dev.balsa.member;

import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.QuotaRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the requests that keep the members' quotas in the replicated state up to date. Each
 * member records its own quota, and the leader deletes the records of former members. Reads no
 * clock and needs no responses. For one thread at a time.
 */
final class QuotaRecords {
  /** Every member can hold a smaller store, so a first record waits until it has this size. */
  private static final long FIRST_RECORD_BYTES = 1 << 20;

  /** A member that is catching up does not see its request take effect for some time. */
  private static final long RETRY_NANOS = 1_000_000_000;

  private final QuotaRequest own;
  private @Nullable Long sentNanos;

  /** Creates the duty of the member that the given request describes. */
  QuotaRecords(QuotaRequest own) {
    this.own = own;
  }

  /** Returns whether polling has to begin. For any thread. */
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
    if (members.contains(own.member()) && view.quotaBytes(own.member()) != own.quotaBytes()) {
      return own;
    }
    for (long member : view.quotaMembers()) {
      if (isLeader && !members.contains(member)) {
        return new QuotaRequest(member, QuotaRequest.NONE, QuotaRequest.NONE);
      }
    }
    return null;
  }
}
