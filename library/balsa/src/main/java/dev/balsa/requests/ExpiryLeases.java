package dev.balsa.requests;

import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.responses.LeaseGrantResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The leases that end entries with a time to live. Safe for use by many threads. */
final class ExpiryLeases {
  /*
   * A lease for each put would double the entries in the log, and a key that is written often would
   * leave a lease behind each time. So a lease gets up to a second more than was asked for, and later
   * puts share it for as long as it outlives them. It is never renewed.
   */

  private static final Duration TIME_TO_LIVE_MAX = Duration.ofDays(36_500);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Shared(long sentNanos, CompletableFuture<LeaseGrantResponse> answer) {}

  private final Requests requests;

  /** By their seconds to live, oldest first. */
  private final LinkedHashMap<Long, Shared> recent = new LinkedHashMap<>();

  ExpiryLeases(Requests requests) {
    this.requests = requests;
  }

  /** The id of a lease that lives at least so long from now. */
  long outliving(Duration timeToLive) {
    if (!timeToLive.isPositive() || timeToLive.compareTo(TIME_TO_LIVE_MAX) > 0) {
      throw new IllegalArgumentException(
          "a time to live is above zero and at most 100 years, not " + timeToLive);
    }
    Shared shared = share(timeToLive);
    return requests.result(shared::answer).await().id();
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
        || shared.answer().isCompletedExceptionally()
        || nowNanos - shared.sentNanos() + timeToLive.toNanos() > seconds * SECOND_NANOS) {
      var grant = new LeaseGrantRequest(requests.threads().randomId(), seconds);
      shared = new Shared(nowNanos, requests.write(grant, LeaseGrantResponse.class).send());
      recent.putLast(seconds, shared);
    }
    return shared;
  }
}
