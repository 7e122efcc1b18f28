package dev.balsa.lab.page;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.lab.submission.Printable;
import dev.balsa.lab.transcript.Assignment;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The recording format: JSON lines in chronological order, the first of which lists the members.
 * The page enforces the same limits in {@code recording.js}.
 */
public final class Recording {
  /** The name of the recording that a lab run writes to its directory. */
  public static final String FILE = "run.ndjson";

  /** The maximum file size, in bytes. */
  public static final long BYTES_MAX = 64L << 20;

  /** The maximum number of lines, including the header. */
  public static final int LINES_MAX = 1_000_000;

  /** The maximum line length in bytes, excluding the terminator. */
  public static final int LINE_BYTES_MAX = 4096;

  /** Reads and builds the JSON of events and actions, which may be nested 100 levels deep. */
  static final JsonMapper JSON =
      new JsonMapper(
          JsonFactory.builder()
              .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(100).build())
              .build());

  private static final int SCHEMA = 1;
  private static final int VALUE_LENGTH_MAX = 100;

  private Recording() {}

  /**
   * Returns the first line, without its terminator.
   *
   * @param lab what a lab's leaders write, or null outside the lab
   */
  static String head(@Nullable Assignment lab, List<ObservedMember> members, NodeNumbers numbers) {
    String build = Recording.class.getPackage().getImplementationVersion();
    JsonWriter head =
        new JsonWriter()
            .text("kind", "recording")
            .number("schema", SCHEMA)
            .text("build", build == null ? "unknown" : build)
            .bool("files", lab != null);
    if (lab != null) {
      head.text("variable", lab.variable())
          .text("first", Printable.of(lab.first(), VALUE_LENGTH_MAX))
          .text("second", Printable.of(lab.second(), VALUE_LENGTH_MAX))
          .text("ownKey", lab.ownKey());
    }
    return head.json("members", members(members, numbers)).end();
  }

  /** Returns the JSON array of members that the first line and {@code members} events contain. */
  static String members(List<ObservedMember> members, NodeNumbers numbers) {
    return members.stream()
        .map(member ->
            new JsonWriter()
                .number("id", numbers.of(member.id()))
                .text("name", member.name())
                .text("address", member.address())
                .bool("learner", member.isLearner())
                .end())
        .collect(Collectors.joining(",", "[", "]"));
  }

  /**
   * Reads an untrusted recording, which is compressed if its name ends in {@code .gz}. Only the
   * header and the limits are checked here; the page validates each line.
   *
   * @throws RejectedException if the file is not a recording or exceeds a limit
   */
  public static String read(Path file) throws IOException, RejectedException {
    byte[] bytes;
    try (InputStream stored = Files.newInputStream(file);
        InputStream in = file.toString().endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
      bytes = in.readNBytes((int) BYTES_MAX + 1);
    } catch (ZipException | EOFException damaged) {
      throw new RejectedException("its name ends in .gz, but it is not a complete gzip file");
    }
    if (bytes.length > BYTES_MAX) {
      throw new RejectedException("it is larger than " + (BYTES_MAX >> 20) + " MiB");
    }
    int lines = 0;
    int begin = 0;
    for (int i = 0; i <= bytes.length; i++) {
      if (i < bytes.length && bytes[i] != '\n') {
        continue;
      }
      if (i > begin && ++lines > LINES_MAX) {
        throw new RejectedException("it has more than " + LINES_MAX + " lines");
      }
      if (i - begin > LINE_BYTES_MAX) {
        throw new RejectedException(
            "line " + Math.max(1, lines) + " is longer than " + LINE_BYTES_MAX + " bytes");
      }
      if (lines == 1 && i > begin) {
        checkHead(new String(bytes, begin, i - begin, StandardCharsets.UTF_8));
      }
      begin = i + 1;
    }
    if (lines == 0) {
      throw new RejectedException("it is empty");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static void checkHead(String line) throws RejectedException {
    try {
      JsonNode head = JSON.readTree(line);
      if (!head.path("kind").asString().equals("recording")) {
        throw new RejectedException("its first line is not a recording header");
      }
      if (head.path("schema").asLong() != SCHEMA) {
        throw new RejectedException(
            "it has schema "
                + head.path("schema").asLong()
                + ", but this release reads schema "
                + SCHEMA);
      }
    } catch (JacksonException noJson) {
      throw new RejectedException("its first line is not a recording header");
    }
  }

  /** Thrown if a file is not a valid recording. The message gives the reason. */
  public static final class RejectedException extends Exception {
    private static final long serialVersionUID = 1;

    RejectedException(String message) {
      super(message);
    }
  }
}
