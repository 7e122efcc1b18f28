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
 * Standard output or error of a member. A terminal after Ctrl-S, or a log collector that hangs,
 * takes nothing, and no thread of a member may wait for that. So lines wait in a queue of {@value
 * #WAITING_BYTES_MAX} bytes; lines above that are dropped, and their number is written in their
 * place once the console accepts output again. Safe for use by many threads.
 */
public final class AsyncOutputStream extends OutputStream {
  /** The bytes that may wait for each of the two. */
  static final int WAITING_BYTES_MAX = 1 << 20;

  /** How long the end of the process waits for each of the two. */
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
            WAITING_BYTES_MAX,
            lines -> write(gap(lines).getBytes(StandardCharsets.UTF_8), console));
  }

  /** Puts such streams in the place of {@link System#out} and {@link System#err}. */
  public static void install() {
    System.setOut(printing("balsa-stdout", new FileOutputStream(FileDescriptor.out)));
    System.setErr(printing("balsa-stderr", new FileOutputStream(FileDescriptor.err)));
  }

  private static PrintStream printing(String threadName, OutputStream target) {
    return new PrintStream(new AsyncOutputStream(threadName, target), true, StandardCharsets.UTF_8);
  }

  static String gap(long lines) {
    return "balsa: "
        + lines
        + " lines were dropped here, since the console took none for a while\n";
  }

  @Override
  public synchronized void write(int value) {
    line.write(value);
    if (value == '\n' || line.size() >= LINE_BYTES_MAX) {
      handOn();
    }
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      write(bytes[i]);
    }
  }

  /** Does nothing: every line is passed on at its end, and this must never wait. */
  @Override
  public void flush() {}

  private synchronized void handOn() {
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

  /** Waits until everything is written, for at most {@value #CLOSE_MILLIS_MAX} milliseconds. */
  void drain() {
    handOn();
    try {
      writer.awaitQuiet(CLOSE_MILLIS_MAX);
    } catch (InterruptedException noTimeLeft) {
      Thread.currentThread().interrupt();
    }
  }

  private static void write(byte[] bytes, OutputStream console) {
    try {
      console.write(bytes);
      console.flush();
    } catch (IOException gone) {
      // The reader of the pipe has ended; there is no other place to say so.
    }
  }
}
