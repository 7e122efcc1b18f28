package dev.balsa.kv.requests;

/**
 * Lists, raises or ends alarms, as etcd's {@code AlarmRequest}. The answer is an {@link
 * dev.balsa.kv.responses.AlarmResponse}.
 *
 * @param action what to do
 * @param memberId the member; not used for a list
 * @param type the kind of alarm
 */
public record AlarmRequest(Action action, long memberId, Alarm.Type type)
    implements ControlRequest {
  /** The order of the constants is part of the command format. */
  public enum Action {
    /** Lists the alarms of the type. */
    GET,
    /** Raises the alarm. */
    ACTIVATE,
    /** Ends the alarm. Ending any member's NOSPACE also ends {@link Alarm#QUOTA}. */
    DEACTIVATE
  }
}
