package dev.balsa.kv.requests;

/**
 * Creates a lease. The response is a {@code LeaseGrantResponse}, {@link KvError#LEASE_EXISTS},
 * {@link KvError#LEASE_TTL_TOO_LARGE} or {@link KvError#NO_SPACE}.
 *
 * @param id the lease ID, or 0 to let the store choose a positive one
 * @param ttlSeconds the time to live, at most {@link #TTL_SECONDS_MAX}; values below 1 are treated
 *     as 1
 */
public record LeaseGrantRequest(long id, long ttlSeconds) implements ControlRequest {
  /** The maximum time to live, as in etcd. */
  public static final long TTL_SECONDS_MAX = 9_000_000_000L;

  /**
   * The lowest ID of a <em>timer</em>: a lease that only makes keys expire, and that no holder
   * renews. The store ends a timer early if it has no keys, and rejects timers before other leases.
   * The IDs are positive, because some versions of etcd lose other leases in a restart.
   */
  public static final long TIMER_ID_MIN = 0x7FBA15L << 40;

  /** The number of IDs of timers. */
  public static final long TIMER_IDS = 1L << 40;

  /** Returns the ID of the timer that the low 40 bits of a number select. */
  public static long timerId(long number) {
    return TIMER_ID_MIN + (number & (TIMER_IDS - 1));
  }

  /** Returns whether an ID is that of a {@linkplain #TIMER_ID_MIN timer}. */
  public static boolean isTimer(long id) {
    return timerId(id) == id;
  }
}
