package dev.balsa.kv.responses;

import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import java.util.List;

/**
 * The answer to {@link AlarmRequest}.
 *
 * @param revision the store's revision afterwards
 * @param alarms the alarms that were listed, raised or ended
 */
public record AlarmResponse(long revision, List<Alarm> alarms) implements ControlResponse {
  /** Copies the list. */
  public AlarmResponse {
    alarms = List.copyOf(alarms);
  }
}
