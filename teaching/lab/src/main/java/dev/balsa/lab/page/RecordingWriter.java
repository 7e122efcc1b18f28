package dev.balsa.lab.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.core.json.JsonWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Writes a recording, or continues an existing recording of the same members. Lines beyond the size
 * limits are discarded, because the beginning of a run explains the rest. Not thread-safe.
 */
final class RecordingWriter implements AutoCloseable {
  /** The page skips a longer pause between two parts of a recording. */
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** Unlike a channel, this is not closed when the writing thread is interrupted. */
  private final RandomAccessFile out;

  private final long bytesMax;
  private final int linesMax;
  private OptionalLong previousEndNanos = OptionalLong.empty();
  private boolean hasContinued;
  private long bytes;
  private int lines;
  private boolean full;

  RecordingWriter(Path file, String head) throws IOException {
    this(file, head, Recording.BYTES_MAX, Recording.LINES_MAX);
  }

  RecordingWriter(Path file, String head, long bytesMax, int linesMax) throws IOException {
    this.bytesMax = bytesMax;
    this.linesMax = linesMax;
    this.out = new RandomAccessFile(file.toFile(), "rw");
    try {
      if (isRecordingOf(Recording.JSON.readTree(head))) {
        findEnd();
      }
      // This also removes the partial last line of a writer that was killed.
      out.setLength(bytes);
      out.seek(bytes);
      if (bytes == 0) {
        append(List.of(head));
      }
    } catch (IOException e) {
      out.close();
      throw e;
    }
  }

  private boolean isRecordingOf(JsonNode head) throws IOException {
    JsonNode existing = lineAt(0);
    return existing.path("schema").equals(head.path("schema"))
        && existing.path("members").equals(head.path("members"));
  }

  private void findEnd() throws IOException {
    byte[] buffer = new byte[64 << 10];
    long lastLine = 0;
    long position = 0;
    out.seek(0);
    for (int count = out.read(buffer); count > 0; count = out.read(buffer)) {
      for (int i = 0; i < count; i++) {
        if (buffer[i] == '\n') {
          lastLine = bytes;
          bytes = position + i + 1;
          lines++;
        }
      }
      position += count;
    }
    previousEndNanos = lineAt(lastLine).path("nanos").longValueOpt();
  }

  /** Returns the line that starts at a position, or JSON's null if it is not valid JSON. */
  private JsonNode lineAt(long position) throws IOException {
    byte[] buffer = new byte[(int) Math.min(Recording.LINE_BYTES_MAX, out.length() - position)];
    out.seek(position);
    out.readFully(buffer);
    try {
      return Recording.JSON.readTree(new String(buffer, UTF_8).lines().findFirst().orElse(""));
    } catch (JacksonException invalid) {
      return Recording.JSON.nullNode();
    }
  }

  /** Returns the time of the last event that the file already contained, if there was one. */
  OptionalLong previousEndNanos() {
    return previousEndNanos;
  }

  /** Appends events, each given without its line terminator. */
  void write(List<String> events) throws IOException {
    if (previousEndNanos.isPresent() && !hasContinued && !events.isEmpty()) {
      hasContinued = true;
      long nanos = Recording.JSON.readTree(events.getFirst()).path("nanos").asLong();
      long pause = nanos - previousEndNanos.getAsLong();
      // The pause is negative if the machine was rebooted in between.
      if (pause < 0 || pause > PAUSE_NANOS_MAX) {
        append(List.of(new JsonWriter().text("kind", "continued").number("nanos", nanos).end()));
      }
    }
    append(events);
  }

  private void append(List<String> more) throws IOException {
    ByteArrayOutputStream batch = new ByteArrayOutputStream();
    for (String line : more) {
      byte[] encoded = (line + "\n").getBytes(UTF_8);
      full |= bytes + encoded.length > bytesMax || lines >= linesMax;
      if (full) {
        break;
      }
      batch.writeBytes(encoded);
      bytes += encoded.length;
      lines++;
    }
    out.write(batch.toByteArray());
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
