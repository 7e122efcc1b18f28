package dev.balsa.lab.process;

import dev.balsa.lab.mirror.JsonObjects;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/**
 * A running node, as the ledger has it. The system reuses process ids, but not together with the
 * same start time.
 *
 * @param pid process id
 * @param startedMillis when the process started, milliseconds since 1970
 * @param node which node it runs
 */
public record ProcessRecord(long pid, long startedMillis, long node) {
  /**
   * The start time that a system reports for one process may differ from call to call by this much.
   */
  static final long TOLERANCE_MILLIS = 2_000;

  /** The record of the current process. */
  public static ProcessRecord current(long node) {
    ProcessHandle self = ProcessHandle.current();
    return new ProcessRecord(self.pid(), startedMillis(self), node);
  }

  /** The process, if it is still that one and runs. */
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
    } catch (IllegalArgumentException | JacksonException damaged) {
      return Optional.empty();
    }
  }

  private static long startedMillis(ProcessHandle handle) {
    return handle.info().startInstant().map(instant -> instant.toEpochMilli()).orElse(0L);
  }
}
