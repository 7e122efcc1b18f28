package dev.balsa.kv.responses;

import dev.balsa.kv.requests.Alarm;
import java.util.List;

/**
 * The response to {@link dev.balsa.kv.requests.AlarmRequest}.
 *
 * @param revision the store's revision after the request
 * @param alarms the alarms that were listed, raised or cleared
 */
public record AlarmResponse(long revision, List<Alarm> alarms) implements ControlResponse {
  /** Copies the list. */
  public AlarmResponse {
    alarms = List.copyOf(alarms);
  }
}
