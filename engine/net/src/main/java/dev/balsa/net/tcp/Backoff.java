package dev.balsa.net.tcp;

import dev.balsa.net.NetLimits;
import java.util.random.RandomGenerator;

/** Computes reconnect delays. */
final class Backoff {
  private final NetLimits limits;
  private final RandomGenerator random;
  private int failures;

  Backoff(NetLimits limits, RandomGenerator random) {
    this.limits = limits;
    this.random = random;
  }

  /** Resets the delay to its minimum. */
  public void reset() {
    failures = 0;
  }

  /**
   * Returns the delay after a failure. It doubles up to a limit and is reduced by up to 50% of
   * random jitter, so that members do not redial simultaneously.
   *
   * @param rejected whether the peer was reached but the handshake was rejected
   */
  public long nextMillis(boolean rejected) {
    long doubled = (long) limits.retries().reconnectMillisMin() << Math.min(failures, 20);
    long wait =
        rejected
            ? limits.retries().rejectedRetryMillis()
            : Math.min(limits.retries().reconnectMillisMax(), doubled);
    failures++;
    return wait - random.nextLong(wait / 2 + 1);
  }
}
