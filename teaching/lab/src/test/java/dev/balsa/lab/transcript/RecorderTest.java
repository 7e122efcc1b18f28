package dev.balsa.lab.transcript;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Event;
import dev.balsa.core.Recovered;
import dev.balsa.core.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecorderTest {
  private static final long MIB = 1 << 20;

  @TempDir private Path directory;
  private final List<String> warnings = Collections.synchronizedList(new ArrayList<>());

  private Recorder recorder(long bytesMax) throws IOException {
    Line.Start start =
        new Line.Start(
            Line.Start.SCHEMA,
            "build",
            Assignment.NONE,
            1,
            new Configuration(List.of(1L)),
            Settings.DEFAULT,
            7,
            Recovered.NOTHING,
            10,
            20,
            "now");
    return new Recorder(file(), bytesMax, start, warnings::add);
  }

  private Path file() {
    return directory.resolve("node1.transcript");
  }

  private List<Line> lines() throws Exception {
    List<Line> lines = new ArrayList<>();
    try (TranscriptReader reader = new TranscriptReader("t", Files.newInputStream(file()))) {
      for (Line line = reader.next(); line != null; line = reader.next()) {
        reader.check(List.of());
        lines.add(line);
      }
    }
    return lines;
  }

  @Test
  void restartAppendsToSameFile() throws Exception {
    for (int life = 0; life < 3; life++) {
      try (Recorder recorder = recorder(MIB)) {
        recorder.recordTurn(15, List.of(new Event.Persisted(1)), List.of());
      }
    }

    assertThat(lines())
        .hasSize(9)
        .contains(new Line.Turn(5, List.of(new Event.Persisted(1))))
        .last()
        .isInstanceOf(Line.End.class);
    assertThat(warnings).isEmpty();
  }

  @Test
  void truncatesPartialLineOfKilledProcess() throws Exception {
    recorder(MIB).close();
    Files.writeString(file(), "{\"Turn\":{\"af", StandardOpenOption.APPEND);
    assertThat(lines()).hasSize(2);

    recorder(MIB).close();

    assertThat(lines()).hasSize(4);
  }

  @Test
  void transcriptEndsWhenFileIsFull() throws Exception {
    try (Recorder recorder = recorder(10_000)) {
      for (int i = 0; i < 100; i++) {
        Event large = new Event.Propose(i, List.of(Bytes.wrap(new byte[1_000])));
        recorder.recordTurn(10 + i, List.of(large), List.of());
      }
    }

    assertThat(lines()).hasSizeLessThan(10).last().isEqualTo(new Line.End(0, Line.End.FULL));
    assertThat(warnings).singleElement().asString().contains("balsa lab reset");

    recorder(10_000).close();
    assertThat(lines()).last().isEqualTo(new Line.End(0, Line.End.FULL));
    assertThat(warnings).hasSize(2);
  }

  @Test
  void transcriptEndsWhenQueueOverflows() throws Exception {
    try (Recorder recorder = recorder(100 * MIB)) {
      Event large = new Event.Propose(1, List.of(Bytes.wrap(new byte[40 << 20])));
      recorder.recordTurn(11, List.of(large), List.of());
      recorder.recordTurn(12, List.of(), List.of());
    }

    assertThat(lines()).hasSize(2).last().isEqualTo(new Line.End(1, Line.End.TOO_FAST));
    assertThat(warnings).hasSize(1);
  }
}
