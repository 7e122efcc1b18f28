package dev.balsa.kv.auth;

import dev.balsa.core.Bytes;

/**
 * A login.
 *
 * @param hash the SHA-256 of the text that the client holds
 * @param ttlMillis for how long the token may be idle
 * @param renewedMillis the log time of the login or of the last renewal
 */
public record Token(Bytes hash, String user, long ttlMillis, long renewedMillis) {
  /** The longest time to live: a hundred years, so that no sum overflows. */
  public static final long TTL_MILLIS_MAX = 100 * 365 * 86_400_000L;

  /** Whether a use at this log time has to renew the token. */
  public boolean needsRenewal(long logTimeMillis) {
    return logTimeMillis - renewedMillis >= renewalMillis();
  }

  /** A use that did not renew the token must still leave it the whole time to live. */
  long expiryMillis() {
    return renewedMillis + renewalMillis() + ttlMillis;
  }

  private long renewalMillis() {
    return ttlMillis / 8;
  }
}
