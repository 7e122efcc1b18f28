package dev.balsa.lab.grading;

import dev.balsa.lab.screen.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Shows how many uploads have been checked: redrawn in place on a terminal, otherwise as a line for
 * every {@value #UPLOADS_PER_LINE} uploads. Thread-safe.
 */
public final class ProgressBar {
  private static final int CELLS = 30;
  private static final int UPLOADS_PER_LINE = 25;

  private final PrintWriter err;
  private final boolean terminal;
  private int total;
  private int done;
  private int drawnLength;

  /** Creates a bar that writes to {@code err}. */
  public ProgressBar(PrintWriter err, boolean terminal) {
    this.err = err;
    this.terminal = terminal;
  }

  /** Returns whether standard error is a terminal. */
  public static boolean standardErrorIsTerminal() {
    try {
      // There is no Console when standard output is redirected, as it is for a CSV file.
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException notLinux) {
      return Terminal.present();
    }
  }

  synchronized void start(int uploads) {
    total = uploads;
    done = 0;
    if (terminal && total > 0) {
      draw();
    }
  }

  synchronized void advance() {
    done++;
    if (terminal || done % UPLOADS_PER_LINE == 0 || (done == total && done > UPLOADS_PER_LINE)) {
      draw();
    }
  }

  private void draw() {
    int full = CELLS * done / total;
    String line =
        "[" + "#".repeat(full) + "-".repeat(CELLS - full) + "] " + done + "/" + total + " uploads";
    err.print(terminal ? "\r" + line : line + System.lineSeparator());
    err.flush();
    drawnLength = line.length();
  }

  synchronized void finish() {
    if (terminal && drawnLength > 0) {
      err.print("\r" + " ".repeat(drawnLength) + "\r");
      err.flush();
    }
  }
}
