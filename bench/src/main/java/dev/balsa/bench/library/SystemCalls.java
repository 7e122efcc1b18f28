package dev.balsa.bench.library;

import java.io.IOException;
import java.time.Duration;

/** Counts the system calls of this process with Linux's {@code perf}. */
record SystemCalls(Process perf) {
  /** Starts counting for a whole number of seconds. */
  static SystemCalls during(Duration duration) throws IOException {
    String pid = Long.toString(ProcessHandle.current().pid());
    return new SystemCalls(
        new ProcessBuilder(
                "sh",
                "-c",
                "exec perf stat -x, -e raw_syscalls:sys_enter -p \"$0\" sleep \"$1\" 2>&1",
                pid,
                Long.toString(duration.toSeconds()))
            .start());
  }

  /** Waits for the count, which is NaN if {@code perf} is missing or lacks permission. */
  double count() throws IOException, InterruptedException {
    try (var output = perf.inputReader()) {
      String line = output.readLine();
      perf.waitFor();
      String calls = line == null ? "" : line.split(",", 2)[0];
      return calls.matches("\\d+") ? Double.parseDouble(calls) : Double.NaN;
    }
  }
}
