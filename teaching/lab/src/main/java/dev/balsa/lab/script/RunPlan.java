package dev.balsa.lab.script;

import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.transcript.Assignment;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The parameters of a lab run.
 *
 * @param directory the working directory
 * @param basePort the first peer port; see {@link Layout}
 * @param pauseMillis how long a new leader waits before it writes, 0 to 600,000
 * @param startTimeoutMillis how long to wait for the start of a node whose process is alive
 * @param variable the key that the leaders write
 * @param first the first leader's value
 * @param second the next leader's value
 */
public record RunPlan(
    Path directory,
    int basePort,
    long pauseMillis,
    long startTimeoutMillis,
    String variable,
    String first,
    String second) {
  /** The maximum pause, in milliseconds. */
  public static final long PAUSE_MILLIS_MAX = 600_000;

  /**
   * Validates the parameters.
   *
   * @throws IllegalArgumentException if the pause is out of range or the two values are equal
   */
  public RunPlan {
    if (pauseMillis < 0 || pauseMillis > PAUSE_MILLIS_MAX) {
      throw new IllegalArgumentException(
          "the pause is " + pauseMillis / 1e3 + " s; it must be from 0 to 600 s");
    }
    if (first.equals(second)) {
      throw new IllegalArgumentException("the two values must differ, both are '" + first + "'");
    }
  }

  /**
   * Returns the layout of a cluster in a subdirectory, or in the working directory if {@code
   * inside} is empty.
   */
  public Layout layout(String inside, int size) {
    return new Layout(inside.isEmpty() ? directory : directory.resolve(inside), size, basePort);
  }

  /** Returns what the leaders write. */
  public Assignment assignment() {
    return Assignment.NONE.with(variable, first, second);
  }

  /** Returns the command-line options for a node of this run. */
  public List<String> nodeOptions() {
    return List.of(
        "--pause",
        String.format(Locale.ROOT, "%.3f", pauseMillis / 1e3),
        "--variable",
        variable,
        "--first",
        first,
        "--second",
        second);
  }
}
