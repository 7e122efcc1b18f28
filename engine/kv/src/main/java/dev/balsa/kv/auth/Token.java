package dev.balsa.kv.auth;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.TickRequest;

/**
 * An authentication token.
 *
 * @param hash the SHA-256 hash of the token text that the client holds
 * @param ttlMillis how long the token may be idle
 * @param renewedMillis the log time of the login or the last renewal
 * @param startMillis the log time from which the time to live counts; later than the renewal if a
 *     {@linkplain TickRequest#isLong long tick} followed it
 */
public record Token(Bytes hash, String user, long ttlMillis, long renewedMillis, long startMillis) {
  /** The maximum time to live: 100 years, which prevents overflow. */
  public static final long TTL_MILLIS_MAX = 100 * 365 * 86_400_000L;

  /** Returns whether using the token at the given log time requires a renewal. */
  public boolean needsRenewal(long logTimeMillis) {
    return logTimeMillis - renewedMillis >= renewalMillis();
  }

  /**
   * Includes the renewal interval, so that a use without renewal still leaves the full time to
   * live.
   */
  long expiryMillis() {
    return startMillis + TickRequest.MARGIN_MILLIS + renewalMillis() + ttlMillis;
  }

  private long renewalMillis() {
    return ttlMillis / 8;
  }
}
