package dev.balsa.faults;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Sends the signals that Java cannot send. It uses the shell's built-in {@code kill}, because
 * minimal systems lack the program. Thread-safe.
 */
public final class Signals {
  private static final long WAIT_SECONDS = 10;

  private Signals() {}

  /** Sends SIGINT. */
  public static void interrupt(long pid) throws IOException {
    send("-INT", pid);
  }

  /** Sends SIGSTOP. */
  public static void pause(long pid) throws IOException {
    send("-STOP", pid);
  }

  /** Sends SIGCONT. */
  public static void resume(long pid) throws IOException {
    send("-CONT", pid);
  }

  private static void send(String signal, long pid) throws IOException {
    Process kill =
        new ProcessBuilder("sh", "-c", "kill " + signal + " " + pid)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (!kill.waitFor(WAIT_SECONDS, TimeUnit.SECONDS) || kill.exitValue() != 0) {
        throw new IOException(
            "kill " + signal + " " + pid + " failed; the process may have exited");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while sending " + signal + " to " + pid, interrupted);
    }
  }
}
