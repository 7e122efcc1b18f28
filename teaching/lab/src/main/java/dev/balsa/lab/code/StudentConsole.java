package dev.balsa.lab.code;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces {@code System.out} and {@code System.err} while a student's code runs. It discards text
 * cheaply during the search, and keeps a bounded amount for the replay. Not thread-safe.
 */
final class StudentConsole extends PrintStream {
  private static final int BYTES_PER_TURN_MAX = 2_000;

  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private boolean isRecording;

  StudentConsole() {
    super(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
  }

  /** Starts keeping text. */
  void start() {
    isRecording = true;
  }

  /** Returns the lines since {@link #start}, and stops keeping text. */
  List<String> stop() {
    List<String> lines = buffer.toString(StandardCharsets.UTF_8).lines().toList();
    buffer.reset();
    isRecording = false;
    return lines;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (isRecording) {
      buffer.write(bytes, offset, Math.min(length, BYTES_PER_TURN_MAX - buffer.size()));
    }
  }

  @Override
  public void println(@Nullable String line) {
    if (isRecording) {
      super.println(line);
    }
  }

  @Override
  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency.
  public PrintStream format(String format, Object... arguments) {
    // An invalid format must throw in the search, as it does in the replay.
    String text = String.format(format, arguments);
    return isRecording ? append(text) : this;
  }
}
