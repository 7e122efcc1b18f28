package dev.balsa.lab.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.balsa.lab.transcript.Assignment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reading, continuing and limiting recordings. */
class RecordingTest {
  private static final String HEAD =
      Recording.head(
          Assignment.NONE,
          List.of(new ObservedMember(1, "1", "127.0.0.1:8000", false, null)),
          new NodeNumbers());

  @TempDir private Path directory;

  @Test
  void readsWrittenRecording() throws Exception {
    Path file = directory.resolve("run.ndjson");
    try (RecordingWriter writer = new RecordingWriter(file, HEAD)) {
      writer.write(List.of("{\"kind\":\"healed\",\"nanos\":1}"));
    }
    assertThat(Recording.read(file))
        .startsWith("{\"kind\":\"recording\",\"schema\":1,")
        .hasLineCount(2);
  }

  @Test
  void readsCompressedRecordingUnlessItIsCut() throws Exception {
    Path file = directory.resolve("run.ndjson.gz");
    try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write((HEAD + "\n" + event(1)).getBytes(StandardCharsets.UTF_8));
    }
    assertThat(Recording.read(file)).isEqualTo(HEAD + "\n" + event(1));

    byte[] whole = Files.readAllBytes(file);
    for (int length = 0; length < whole.length; length++) {
      Files.write(file, Arrays.copyOf(whole, length));
      assertThatThrownBy(() -> Recording.read(file)).hasMessageContaining("not a complete gzip");
    }
  }

  private static String event(long seconds) {
    return "{\"kind\":\"healed\",\"nanos\":" + seconds * 1_000_000_000 + "}";
  }

  @ParameterizedTest
  @CsvSource({"101, false", "111, true", "5, true"})
  void continuesAfterLastCompleteLine(long seconds, boolean isMarked) throws Exception {
    Path file =
        Files.writeString(directory.resolve("run"), HEAD + "\n" + event(100) + "\n{\"kind\":");
    try (RecordingWriter writer = new RecordingWriter(file, HEAD)) {
      assertThat(writer.previousEndNanos()).hasValue(100_000_000_000L);
      writer.write(List.of(event(seconds)));
    }
    String marker = isMarked ? event(seconds).replace("healed", "continued") + "\n" : "";
    assertThat(file).hasContent(HEAD + "\n" + event(100) + "\n" + marker + event(seconds));
  }

  @Test
  void replacesRecordingOfOtherNodes() throws Exception {
    Path file = directory.resolve("run");
    Files.writeString(file, HEAD.replace("8000", "7000") + "\n" + event(1) + "\n");
    new RecordingWriter(file, HEAD).close();
    assertThat(file).hasContent(HEAD);
  }

  @Test
  void releaseAfterCloseDoesNotMarkRecordingIncomplete() throws Exception {
    Path file = directory.resolve("run.ndjson");
    ClusterEvents events =
        ClusterEvents.follow(List.of(), file, _ -> fail("there are no members to contact"));
    events.stopped(1, "killed");
    events.close();

    events.release(System.nanoTime());

    assertThat(events.failure()).isNull();
    assertThat(Recording.read(file)).hasLineCount(2).contains("killed");
  }

  @Test
  void fullRecordingDiscardsFurtherLines() throws Exception {
    Path file = directory.resolve("run.ndjson");
    try (RecordingWriter writer = new RecordingWriter(file, HEAD, HEAD.length() + 10, 9)) {
      writer.write(List.of("12345678", "1", "2"));
    }
    assertThat(Files.readAllLines(file)).containsExactly(HEAD, "12345678");
    Files.delete(file);
    try (RecordingWriter writer = new RecordingWriter(file, HEAD, 1_000, 2)) {
      writer.write(List.of("1", "2"));
    }
    assertThat(Files.readAllLines(file)).containsExactly(HEAD, "1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                | it is empty
          no                                | its first line is not a recording header
          {"kind":"role"}                   | its first line is not a recording header
          {"kind":"recording","schema":2}   | it has schema 2
          """)
  void rejectsOtherFiles(String text, String reason) throws IOException {
    rejected(text.getBytes(UTF_8), reason);
  }

  @Test
  void rejectsFilesBeyondLimits() throws IOException {
    rejected((HEAD + "\n" + " ".repeat(4097)).getBytes(UTF_8), "line 2 is longer than 4096 bytes");
    rejected((HEAD + "\n1".repeat(1_000_000)).getBytes(UTF_8), "more than 1000000 lines");
    rejected(new byte[(64 << 20) + 1], "larger than 64 MiB");
  }

  private void rejected(byte[] bytes, String reason) throws IOException {
    Path file = Files.write(directory.resolve("other"), bytes);
    assertThatThrownBy(() -> Recording.read(file))
        .isInstanceOf(Recording.RejectedException.class)
        .hasMessageContaining(reason);
  }
}
