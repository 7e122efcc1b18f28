package dev.balsa.lab.process;

import dev.balsa.lab.nodefiles.JsonObjects;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/**
 * The registry entry of a node's process. Process IDs are reused, so the start time is part of its
 * identity.
 *
 * @param pid the process ID
 * @param startedMillis the start time of the process, in milliseconds since the epoch
 * @param node the node number
 */
public record ProcessRecord(long pid, long startedMillis, long node) {
  /** The amount by which the reported start time of a process may vary between calls. */
  static final long TOLERANCE_MILLIS = 2_000;

  /** Returns a record for the current process. */
  public static ProcessRecord current(long node) {
    ProcessHandle self = ProcessHandle.current();
    return new ProcessRecord(self.pid(), startedMillis(self), node);
  }

  /** Returns the process if it is still running and its ID has not been reused. */
  public Optional<ProcessHandle> alive() {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(handle -> Math.abs(startedMillis(handle) - startedMillis) <= TOLERANCE_MILLIS);
  }

  String line() {
    return "{\"pid\": "
        + pid
        + ", \"started_millis\": "
        + startedMillis
        + ", \"node\": "
        + node
        + "}\n";
  }

  static Optional<ProcessRecord> parse(String line) {
    try {
      ObjectNode fields = JsonObjects.parse(line);
      return Optional.of(
          new ProcessRecord(
              fields.required("pid").longValue(),
              fields.required("started_millis").longValue(),
              fields.required("node").longValue()));
    } catch (IllegalArgumentException | JacksonException corrupt) {
      return Optional.empty();
    }
  }

  private static long startedMillis(ProcessHandle handle) {
    return handle.info().startInstant().map(instant -> instant.toEpochMilli()).orElse(0L);
  }
}
