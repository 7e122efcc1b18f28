package dev.balsa.server.limits;

import org.jspecify.annotations.Nullable;

/** One client's rate limits and its shares of the quotas. Thread-safe. */
public final class ClientAccount {
  enum Rate {
    REQUESTS,
    BYTES
  }

  /**
   * The delay imposed on a rate-limited client.
   *
   * @param rate the rate that was exceeded
   * @param nanos the time until the next request is accepted
   */
  record Wait(Rate rate, long nanos) {}

  private final String name;
  private final TokenBucket requests;
  private final TokenBucket bytes;

  /** The bytes of request bodies in progress. */
  public final FairQuota.Share bodies = new FairQuota.Share();

  /** The bytes of unsent large responses. */
  public final FairQuota.Share replies = new FairQuota.Share();

  /** The open gRPC calls. */
  public final FairQuota.Share calls = new FairQuota.Share();

  /** The tasks queued for the worker pool. */
  public final FairQuota.Share work = new FairQuota.Share();

  ClientAccount(String name, TokenBucket requests, TokenBucket bytes) {
    this.name = name;
    this.requests = requests;
    this.bytes = bytes;
  }

  String name() {
    return name;
  }

  /**
   * Counts a request and returns null, or returns the required delay if the client is over a limit.
   */
  synchronized @Nullable Wait tryAcquire(long nowNanos) {
    long forBytes = bytes.waitNanos(nowNanos);
    long forRequests = requests.waitNanos(nowNanos);
    if (forBytes > 0 && forBytes >= forRequests) {
      return new Wait(Rate.BYTES, forBytes);
    }
    if (forRequests > 0) {
      return new Wait(Rate.REQUESTS, forRequests);
    }
    requests.take(1);
    return null;
  }

  /** Charges transferred bytes to the client. */
  public synchronized void spend(long count) {
    bytes.take(count);
  }

  /** Returns whether the account is idle, so that it can be evicted without losing state. */
  synchronized boolean isIdle(long nowNanos) {
    return bodies.held() == 0
        && replies.held() == 0
        && calls.held() == 0
        && work.held() == 0
        && requests.isFull(nowNanos)
        && bytes.isFull(nowNanos);
  }
}
