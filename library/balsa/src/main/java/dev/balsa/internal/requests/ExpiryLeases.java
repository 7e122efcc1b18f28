package dev.balsa.internal.requests;

import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.responses.LeaseGrantResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Manages the leases that expire entries with a TTL. Thread-safe. */
final class ExpiryLeases {
  /*
   * One lease per put would double the number of log entries, and a frequently written key would
   * leave a lease behind each time. A lease therefore lasts up to a second longer than requested,
   * and later puts share it as long as it covers their TTL. It is never renewed.
   */

  private static final Duration TIME_TO_LIVE_MAX = Duration.ofDays(36_500);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Shared(long sentNanos, CompletableFuture<LeaseGrantResponse> response) {}

  private final Requests requests;

  /** The recent leases by TTL in seconds, oldest first. */
  private final LinkedHashMap<Long, Shared> recent = new LinkedHashMap<>();

  ExpiryLeases(Requests requests) {
    this.requests = requests;
  }

  /** Returns the ID of a lease that lasts at least the given time from now. */
  long outliving(Duration timeToLive) {
    if (!timeToLive.isPositive() || timeToLive.compareTo(TIME_TO_LIVE_MAX) > 0) {
      throw new IllegalArgumentException(
          "time to live must be positive and at most 100 years: " + timeToLive);
    }
    Shared shared = share(timeToLive);
    return requests.result(shared::response).await().id();
  }

  private synchronized Shared share(Duration timeToLive) {
    long nowNanos = requests.threads().nanos();
    while (!recent.isEmpty()
        && nowNanos - recent.firstEntry().getValue().sentNanos() > SECOND_NANOS) {
      recent.pollFirstEntry();
    }
    long seconds = timeToLive.toSeconds() + 1;
    Shared shared = recent.get(seconds);
    if (shared == null
        || shared.response().isCompletedExceptionally()
        || nowNanos - shared.sentNanos() + timeToLive.toNanos() > seconds * SECOND_NANOS) {
      var grant = new LeaseGrantRequest(requests.threads().randomId(), seconds);
      shared = new Shared(nowNanos, requests.write(grant, LeaseGrantResponse.class).send());
      recent.putLast(seconds, shared);
    }
    return shared;
  }
}
