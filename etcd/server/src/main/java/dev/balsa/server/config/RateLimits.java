package dev.balsa.server.config;

import dev.balsa.core.Check;

/**
 * The rates of one client. A client is one certificate or, without certificates, one address.
 *
 * @param requestsPerSecond requests of one client on the average; 0 for no limit, to 10,000,000,
 *     standard 10,000
 * @param requestsBurst requests of one client at once, before the average counts; 1 to 100,000,000,
 *     standard 20,000
 * @param bytesPerSecond bytes of bodies that one client sends and gets on the average; 0 for no
 *     limit, or 64 KiB to 1 TiB, standard 128 MiB
 * @param bytesBurst the same at once; 1 to 1 TiB, standard 256 MiB. A transfer that has begun is
 *     completed, and its length counts against the next ones
 * @param clientsMax clients remembered apart; those above it share the limits of one; 1 to
 *     1,000,000, standard 4,096
 * @param refusedPauseMillis how long nothing more is read from a connection after a request over a
 *     rate, so that refusing costs little; 0 to 1,000, standard 500
 */
public record RateLimits(
    int requestsPerSecond,
    int requestsBurst,
    long bytesPerSecond,
    long bytesBurst,
    int clientsMax,
    int refusedPauseMillis) {
  private static final long KIB = 1 << 10;
  private static final long MIB = 1 << 20;
  private static final long TIB = 1L << 40;

  /** The largest burst of requests that can be set. */
  public static final int REQUESTS_BURST_MOST = 100_000_000;

  /** The largest burst of bytes that can be set. */
  public static final long BYTES_BURST_MOST = TIB;

  /**
   * Limits that are on by default, and higher than the rates of normal programs with a store that
   * syncs to a majority of disks. Programs with endless loops reach them, and load generators,
   * which can switch them off.
   */
  public static final RateLimits STANDARD =
      new RateLimits(10_000, 20_000, 128 * MIB, 256 * MIB, 4096, 500);

  /**
   * Checks every bound.
   *
   * @throws IllegalArgumentException naming the setting, its value and its range
   */
  public RateLimits {
    Check.range("requestsPerSecond", requestsPerSecond, 0, 10_000_000);
    Check.range("requestsBurst", requestsBurst, 1, REQUESTS_BURST_MOST);
    if (bytesPerSecond != 0) {
      Check.range("bytesPerSecond", bytesPerSecond, 64 * KIB, TIB);
    }
    Check.range("bytesBurst", bytesBurst, 1, BYTES_BURST_MOST);
    Check.range("clientsMax", clientsMax, 1, 1_000_000);
    Check.range("refusedPauseMillis", refusedPauseMillis, 0, 1000);
  }

  /** The same limits with others on requests. */
  public RateLimits withRequests(int newPerSecond, int newBurst) {
    return new RateLimits(
        newPerSecond, newBurst, bytesPerSecond, bytesBurst, clientsMax, refusedPauseMillis);
  }

  /** The same limits with others on bytes. */
  public RateLimits withBytes(long newPerSecond, long newBurst) {
    return new RateLimits(
        requestsPerSecond, requestsBurst, newPerSecond, newBurst, clientsMax, refusedPauseMillis);
  }
}
