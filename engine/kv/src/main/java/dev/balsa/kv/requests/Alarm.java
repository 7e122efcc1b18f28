package dev.balsa.kv.requests;

/**
 * An alarm, equivalent to etcd's {@code AlarmMember}.
 *
 * @param memberId the affected member; not validated by the store
 * @param type the type of alarm
 */
public record Alarm(long memberId, Type type) {
  /**
   * The cluster-wide alarm that the store raises when a write exceeds the quota, and clears
   * automatically.
   */
  public static final Alarm QUOTA = new Alarm(-1, Type.NOSPACE);

  /** The alarm types. The order of the constants is part of the command format. */
  public enum Type {
    /** No alarm. In a query, matches all alarms. */
    NONE,
    /**
     * The store is full. If a client raised this alarm, puts and lease grants are rejected until a
     * client clears it.
     */
    NOSPACE,
    /** The state of a member differs from that of the others. */
    CORRUPT
  }
}
