package dev.balsa.kv.requests;

/**
 * An alarm, as etcd's {@code AlarmMember}.
 *
 * @param memberId the member that it concerns; the store does not check it
 * @param type the kind of trouble
 */
public record Alarm(long memberId, Type type) {
  /**
   * The alarm that the store raises when the quota refuses a write, and ends by itself. It concerns
   * every member.
   */
  public static final Alarm QUOTA = new Alarm(-1, Type.NOSPACE);

  /** The kinds of alarms. The order of the constants is part of the command format. */
  public enum Type {
    /** No alarm; in a question, all alarms. */
    NONE,
    /**
     * The store is full. If a client has raised it, puts and grants are refused until a client ends
     * it.
     */
    NOSPACE,
    /** The state of a member differs from that of the others. */
    CORRUPT
  }
}
