package dev.balsa.cli.server;

import dev.balsa.log.DroppingExecutor;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * A non-blocking standard output or error stream. A terminal paused with Ctrl-S or a stalled log
 * collector must not block the member's threads, so lines are buffered in a queue of {@value
 * #BUFFERED_BYTES_MAX} bytes. Lines that do not fit are dropped, and their count is reported once
 * the console accepts output again. Thread-safe.
 */
public final class AsyncOutputStream extends OutputStream {
  /** The maximum number of bytes buffered per stream. */
  static final int BUFFERED_BYTES_MAX = 1 << 20;

  /** The maximum time to wait for each stream to drain at exit. */
  static final long CLOSE_MILLIS_MAX = 500;

  private static final int LINE_BYTES_MAX = 64 << 10;

  private final OutputStream console;
  private final DroppingExecutor writer;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  AsyncOutputStream(String threadName, OutputStream console) {
    this.console = console;
    this.writer =
        new DroppingExecutor(
            threadName,
            BUFFERED_BYTES_MAX,
            lines -> write(droppedLinesMessage(lines).getBytes(StandardCharsets.UTF_8), console));
  }

  /** Replaces {@link System#out} and {@link System#err} with non-blocking streams. */
  public static void install() {
    System.setOut(printing("balsa-stdout", new FileOutputStream(FileDescriptor.out)));
    System.setErr(printing("balsa-stderr", new FileOutputStream(FileDescriptor.err)));
  }

  private static PrintStream printing(String threadName, OutputStream target) {
    return new PrintStream(new AsyncOutputStream(threadName, target), true, StandardCharsets.UTF_8);
  }

  static String droppedLinesMessage(long lines) {
    return "balsa: dropped " + lines + " log lines: console is blocked\n";
  }

  @Override
  public synchronized void write(int value) {
    line.write(value);
    if (value == '\n' || line.size() >= LINE_BYTES_MAX) {
      enqueueLine();
    }
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      write(bytes[i]);
    }
  }

  /** Does nothing, because each line is queued when it is complete and flushing must not block. */
  @Override
  public void flush() {}

  private synchronized void enqueueLine() {
    if (line.size() > 0) {
      byte[] bytes = line.toByteArray();
      line.reset();
      writer.execute(bytes.length, () -> write(bytes, console));
    }
  }

  @Override
  public void close() {
    drain();
  }

  /** Waits up to {@value #CLOSE_MILLIS_MAX} milliseconds for all output to be written. */
  void drain() {
    enqueueLine();
    try {
      writer.awaitIdle(CLOSE_MILLIS_MAX);
    } catch (InterruptedException noTimeLeft) {
      Thread.currentThread().interrupt();
    }
  }

  private static void write(byte[] bytes, OutputStream console) {
    try {
      console.write(bytes);
      console.flush();
    } catch (IOException e) {
      // The pipe is closed, and there is nowhere else to report the error.
    }
  }
}
