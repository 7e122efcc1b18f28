package dev.balsa.lab.script;

import dev.balsa.lab.check.Criterion;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Prints what happens, each step's conclusion and every failure. A transcript also has one line for
 * each check that passes. Thread-safe.
 *
 * <p>The transcript is flushed after each line, so an interrupted run loses no output.
 */
public final class Report implements AutoCloseable {
  private static final int LINE_CHARACTERS_MAX = 2_000;
  private static final String EVENT = "   - ";

  /** A wait that exceeds this time, not counting deliberate pauses, is mentioned in a note. */
  private static final long SLOW_MILLIS = 3_000;

  private final PrintStream out;
  private final PrintWriter transcript;
  private final long begunNanos = System.nanoTime();
  private final List<Requirement> unmet = new ArrayList<>();
  private int passed;
  private int earlierFailures;

  /**
   * Opens a transcript, which replaces an existing one unless the options say otherwise.
   *
   * @param out the stream to which lines are also printed
   * @throws UncheckedIOException if the transcript cannot be written
   */
  public Report(PrintStream out, Path transcript, OpenOption... options) {
    this.out = out;
    try {
      if (transcript.getParent() != null) {
        Files.createDirectories(transcript.getParent());
      }
      this.transcript = new PrintWriter(Files.newBufferedWriter(transcript, options), true);
    } catch (IOException failed) {
      throw new UncheckedIOException("Cannot write " + transcript + ": " + failed, failed);
    }
  }

  /** Prints a heading and the lines that explain the events below it. */
  public synchronized void section(String title, String... explanation) {
    earlierFailures = failures();
    print("");
    print(title);
    for (String line : explanation) {
      print("     " + line);
    }
  }

  /** Prints a line of text. */
  public synchronized void print(String text) {
    out.println(text);
    out.flush();
    transcript.println(text);
  }

  /** Prints something that has happened to the cluster. */
  void event(String text) {
    print(EVENT + text);
  }

  /** Prints what a step has shown, unless a check of the current section has failed. */
  synchronized void conclude(String text) {
    if (failures() == earlierFailures) {
      print("ok   " + text);
    }
  }

  /** Prints a remark about the run that is not a failure, such as an additional election. */
  public void note(String text) {
    print("note " + text);
  }

  /**
   * Waits until a check passes, and reports its outcome.
   *
   * @throws IOException if it does not pass within the timeout of {@link Poll}
   */
  void await(Requirement requirement, Poll.Probe<? extends Criterion> probe)
      throws IOException, InterruptedException {
    await(requirement, 0, () -> probe.now().evaluate());
  }

  /** Waits for an outcome that follows a deliberate pause, reports it, and returns its text. */
  String await(Requirement requirement, long pauseMillis, Poll.Probe<Outcome> probe)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    Outcome outcome =
        Poll.value(
            "the check '" + requirement.title() + "'",
            pauseMillis,
            () -> {
              Outcome latest = probe.now();
              Poll.require(latest.passed(), latest.text());
              return latest;
            });
    check(requirement, outcome);
    long millis = (System.nanoTime() - begun) / 1_000_000;
    if (requirement.isNarrated() && millis > pauseMillis + SLOW_MILLIS) {
      note("That took " + millis / 1_000 + " s, which is slower than usual but correct.");
    }
    return outcome.text();
  }

  /** Evaluates a check and reports its outcome. */
  public void check(Criterion criterion) {
    check(criterion.requirement(), criterion.evaluate());
  }

  /** Reports the outcome of a check. */
  public synchronized void check(Requirement requirement, Outcome outcome) {
    if (outcome.passed()) {
      passed++;
    } else {
      unmet.add(requirement);
    }
    String text = outcome.text().replace("\n", "\\n");
    if (text.length() > LINE_CHARACTERS_MAX) {
      text = text.substring(0, LINE_CHARACTERS_MAX) + " …";
    }
    if (!outcome.passed()) {
      print("FAIL " + requirement.title() + ": " + text);
      return;
    }
    transcript.println("ok   " + requirement.title() + ": " + text);
    if (requirement.isNarrated()) {
      out.println(EVENT + sentence(text));
    }
  }

  private static String sentence(String text) {
    return Character.toUpperCase(text.charAt(0))
        + text.substring(1)
        + (text.endsWith(".") ? "" : ".");
  }

  /** Returns the requirement of each failed check, oldest first. */
  public synchronized List<Requirement> unmet() {
    return List.copyOf(unmet);
  }

  /** Returns the number of failed checks. */
  public synchronized int failures() {
    return unmet.size();
  }

  /** Prints the number of passed and failed checks. */
  public synchronized void summary() {
    double seconds = (System.nanoTime() - begunNanos) / 1e9;
    print("");
    print(
        String.format(
            Locale.ROOT, "Checks: %d passed, %d failed, %.1f s", passed, failures(), seconds));
  }

  @Override
  public synchronized void close() {
    transcript.close();
  }
}
