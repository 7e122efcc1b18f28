package dev.balsa.lab.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.nodefiles.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class FileEventsTest {
  private static final long SECOND = 1_000_000_000;

  private final List<JsonNode> events = new ArrayList<>();
  private FileEvents files;
  private Path file;
  private String content = "";

  @BeforeEach
  void watch(@TempDir Path directory) {
    Layout layout = new Layout(directory, 1, 8000);
    file = layout.customLog(1);
    files = new FileEvents(layout, (node, change) -> change.forEach(this::apply));
  }

  /** Applies an event as the page does, after a round trip through a recording's line. */
  private void apply(ObjectNode fields) {
    List<String> lines =
        new EventLine(0, 0, "file", 1, "", fields).json(Map.of(), new NodeNumbers());
    JsonNode event = Recording.JSON.readTree(new String(lines.getFirst().getBytes(UTF_8), UTF_8));
    if (event.path("name").asString().equals(file.getFileName().toString())) {
      events.add(event);
      content =
          content.substring(0, (int) event.path("keep").asLong()) + event.path("text").asString();
    }
  }

  @Test
  void absentFileDiffersFromEmptyFile() throws IOException {
    files.poll(0);
    files.poll(1);
    Files.createFile(file);
    files.poll(2);
    Files.delete(file);
    files.poll(3);
    assertThat(events)
        .extracting(event -> event.path("error").asString())
        .containsExactly("missing", "", "missing");
  }

  @Test
  void anyTextArrivesUnchanged() throws IOException {
    String text = "\u0001".repeat(1_023) + "😀 é\r\n\n\"no newline";
    Files.writeString(file, text);
    files.poll(0);
    assertThat(content).isEqualTo(text);

    Files.writeString(file, "shorter");
    files.poll(SECOND);
    assertThat(content).isEqualTo("shorter");
  }

  @Test
  void onlyAppendedTextIsSentUntilTheWholeFileIsRepeated() throws IOException {
    Files.writeString(file, "one\n");
    files.poll(0);
    Files.writeString(file, "one\ntwo\n");
    files.poll(SECOND);
    files.poll(2 * SECOND);
    files.poll(FileEvents.REPEAT_NANOS);
    assertThat(events)
        .extracting(event -> event.path("text").asString())
        .containsExactly("one\n", "two\n", "one\ntwo\n");
  }

  @Test
  void largeFileIsReportedByTailAndRateLimited() throws IOException {
    Files.writeString(file, "a".repeat(FileEvents.WHOLE_BYTES_MAX));
    files.poll(0);
    Files.writeString(file, "a".repeat(FileEvents.WHOLE_BYTES_MAX) + "b");
    files.poll(SECOND);
    assertThat(content).hasSize(FileEvents.WHOLE_BYTES_MAX);

    files.flush(SECOND);
    assertThat(content).hasSize(FileEvents.TAIL_BYTES).endsWith("ab");
    assertThat(events.getLast().path("tailBytes").asLong()).isEqualTo(FileEvents.TAIL_BYTES);
  }
}
