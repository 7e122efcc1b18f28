package dev.balsa.kv.requests;

/**
 * Lists, raises or clears alarms, like etcd's {@code AlarmRequest}. The response is an {@code
 * AlarmResponse}.
 *
 * @param action the action to perform
 * @param memberId the member; ignored when listing
 * @param type the type of alarm
 */
public record AlarmRequest(Action action, long memberId, Alarm.Type type)
    implements ControlRequest {
  /** The alarm actions. The order of the constants is part of the command format. */
  public enum Action {
    /** Lists the alarms of the type. */
    GET,
    /** Raises the alarm. */
    ACTIVATE,
    /** Clears the alarm. Clearing any member's NOSPACE alarm also clears {@link Alarm#QUOTA}. */
    DEACTIVATE
  }
}
