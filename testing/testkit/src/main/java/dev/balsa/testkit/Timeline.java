package dev.balsa.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** All faults of one run, and the last lines that its processes have logged. Thread-safe. */
final class Timeline {
  private static final int OUTPUT_LINES_MAX = 20;
  private static final int LINE_LENGTH_MAX = 200;

  private record Line(String text, boolean isOutput) {}

  private final List<Line> lines = new ArrayList<>();
  private Supplier<Duration> clock = () -> Duration.ZERO;
  private int outputLines;

  /** Takes the time of the following lines from a cluster. */
  synchronized void follow(TestCluster cluster) {
    clock = cluster::elapsed;
  }

  synchronized void fault(String text) {
    lines.add(new Line(now() + "  -- " + text, false));
  }

  synchronized void print(SimulatedProcess process, String text) {
    String shown =
        text.length() > LINE_LENGTH_MAX ? text.substring(0, LINE_LENGTH_MAX) + "..." : text;
    lines.add(new Line(now() + "  " + process.name() + ": " + shown, true));
    if (++outputLines > OUTPUT_LINES_MAX) {
      lines.remove(lines.stream().filter(Line::isOutput).findFirst().orElseThrow());
    }
  }

  private String now() {
    return String.format(Locale.ROOT, "%8.3f s", clock.get().toMillis() / 1000.0);
  }

  /** Returns the lines, and a last one with the time of the failure. */
  synchronized String untilFailure() {
    fault("the test fails");
    if (outputLines > OUTPUT_LINES_MAX) {
      lines.addFirst(
          new Line(
              "(the first " + (outputLines - OUTPUT_LINES_MAX) + " lines of output are omitted)",
              false));
    }
    return lines.stream().map(Line::text).collect(Collectors.joining(System.lineSeparator()));
  }
}
