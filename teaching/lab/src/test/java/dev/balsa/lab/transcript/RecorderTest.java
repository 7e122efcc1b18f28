package dev.balsa.lab.transcript;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.MemberState;
import dev.balsa.core.RoleName;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.node.NodeEvent;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecorderTest {
  @TempDir private Path directory;
  private final List<String> warnings = new CopyOnWriteArrayList<>();

  private Recorder recorder() throws IOException {
    return new Recorder(new Layout(directory, 3, 8000), 1, Assignment.NONE, warnings::add);
  }

  private Path file() {
    return directory.resolve("node1_TRANSCRIPT.ndjson");
  }

  private List<Moment> moments() throws Exception {
    return Transcript.parse("file", 1, Files.readString(file()));
  }

  private static NodeEvent put(long index, String value) {
    Bytes command =
        Commands.encode(PutRequest.of(Bytes.utf8("k"), Bytes.utf8(value)), StoreLimits.DEFAULT);
    return new NodeEvent.Applied(new Entry(index, 4, EntryKind.COMMAND, command), Bytes.EMPTY);
  }

  @Test
  void recordsEveryKindOfMoment() throws Exception {
    try (Recorder recorder = recorder()) {
      List<Effect> effects =
          List.of(
              new Effect.RoleChanged(RoleName.CANDIDATE, 4),
              new Effect.RoleChanged(RoleName.LEADER, 4),
              new Effect.LeaderChanged(4, 1));
      MemberState state = MemberState.stopped(1, HardState.INITIAL, 0);
      recorder.on(new NodeEvent.TurnEnded(0, state, List.of(), effects));
      recorder.on(
          new NodeEvent.Applied(new Entry(1, 4, EntryKind.NO_OP, Bytes.EMPTY), Bytes.EMPTY));
      recorder.on(put(2, "v"));
    }

    assertThat(moments())
        .usingRecursiveComparison()
        .ignoringFields("nanos", "id")
        .isEqualTo(
            List.of(
                new Moment.Started(1, 0, 0, 3, Assignment.NONE),
                new Moment.Elected(1, 0, 4),
                new Moment.LeaderChanged(1, 0, 4, 1),
                new Moment.TermCommitted(1, 0, 4),
                new Moment.Committed(1, 0, 2, 4, "{\"k\": \"v\"}"),
                new Moment.Exited(1, 0, false)));
    assertThat(warnings).isEmpty();
  }

  @Test
  void transcriptOfIdleNodeEndsWithAKillThatIsKeptUpToDate() throws Exception {
    try (var _ = recorder()) {
      Await.until("the first write", () -> Files.exists(file()) && moments().size() == 2);
      Moment first = moments().getLast();
      Await.until("another write", () -> !moments().getLast().equals(first));

      assertThat(moments())
          .hasSize(2)
          .last()
          .matches(last -> last instanceof Moment.Exited exited && exited.killed());
    }
  }

  @Test
  void commandAppliedAgainAfterRestartCountsOnce() throws Exception {
    for (int start = 0; start < 3; start++) {
      try (Recorder recorder = recorder()) {
        recorder.on(put(1, "v"));
      }
    }

    assertThat(moments()).filteredOn(Moment.Committed.class::isInstance).hasSize(1);
    assertThat(moments())
        .filteredOn(Moment.Started.class::isInstance)
        .extracting("id")
        .hasSize(3)
        .doesNotHaveDuplicates();
  }

  @Test
  void dropsIncompleteLastLine() throws Exception {
    recorder().close();
    Files.writeString(file(), "{\"nanos\":17", StandardOpenOption.APPEND);
    assertThat(moments()).hasSize(2);

    recorder().close();

    assertThat(moments()).hasSize(4);
  }

  @Test
  @FaultsTest
  void fullTranscriptStopsGrowingAndStaysValid() throws Exception {
    for (int start = 0; start < 2; start++) {
      try (Recorder recorder = recorder()) {
        for (int index = 1; index <= 20; index++) {
          recorder.on(put(index, "v".repeat(Recorder.BYTES_MAX / 16)));
        }
      }
    }

    assertThat(Files.size(file())).isLessThan(Recorder.BYTES_MAX);
    assertThat(moments()).filteredOn(Moment.Committed.class::isInstance).hasSize(15);
    assertThat(warnings).hasSize(2).allMatch(warning -> warning.contains("balsa lab reset"));
  }

  @Test
  void rejectsTooManyExits() {
    String text = Transcript.line(new Moment.Exited(1, 0, false)).repeat(Transcript.EXITS_MAX + 1);
    assertThatThrownBy(() -> Transcript.parse("file", 1, text)).hasMessageContaining("1000 times");
  }
}
