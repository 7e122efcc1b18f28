package dev.balsa.server.limits;

import org.jspecify.annotations.Nullable;

/** The rates of one client, and its share of the quotas. Safe for use by many threads. */
public final class ClientAccount {
  /** The rates that a client can exceed. */
  enum Rate {
    REQUESTS,
    BYTES
  }

  /**
   * A client must wait.
   *
   * @param rate the exceeded rate
   * @param nanos time until its next request is accepted
   */
  record Wait(Rate rate, long nanos) {}

  private final String name;
  private final TokenBucket requests;
  private final TokenBucket bytes;

  /** Bodies that arrive or wait for their answer. */
  public final FairQuota.Share bodies = new FairQuota.Share();

  /** Long answers that wait for their reader. */
  public final FairQuota.Share replies = new FairQuota.Share();

  /** Open calls of gRPC. */
  public final FairQuota.Share calls = new FairQuota.Share();

  /** Work that waits for a thread. */
  public final FairQuota.Share work = new FairQuota.Share();

  ClientAccount(String name, TokenBucket requests, TokenBucket bytes) {
    this.name = name;
    this.requests = requests;
    this.bytes = bytes;
  }

  /** As people know it. */
  String name() {
    return name;
  }

  /** Counts a request, or counts nothing and says how long to wait. */
  synchronized @Nullable Wait ask(long nowNanos) {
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

  /** Counts requests or bytes of the client. */
  public synchronized void spend(long count) {
    bytes.take(count);
  }

  /** Whether forgetting it changes nothing. */
  synchronized boolean isAtRest(long nowNanos) {
    return bodies.held() == 0
        && replies.held() == 0
        && calls.held() == 0
        && work.held() == 0
        && requests.isFull(nowNanos)
        && bytes.isFull(nowNanos);
  }
}
