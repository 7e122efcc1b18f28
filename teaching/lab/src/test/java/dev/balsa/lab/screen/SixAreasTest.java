package dev.balsa.lab.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.lesson.Narrator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SixAreasTest {
  private static NodeDisplay leader() {
    return new NodeDisplay(
        1,
        "127.0.0.1:8000",
        "running, pid 4711",
        new NodeView(1, "leader", 2, 1, 3, 3, 3, 0),
        new NodeFiles(
            1,
            "{\"term\": 2, \"command\": {\"VARIABLE\": \"somerandomhack\"}}\n",
            "{\"term\": 2, \"voted_for\": \"127.0.0.1:8000\"}\n",
            "{\"VARIABLE\": \"somerandomhack\"}\n",
            """
            Leader is now: 127.0.0.1:8000
            Done writing VARIABLE
            Check the .log and .state_machine files!
            """),
        0);
  }

  private static NodeDisplay follower() {
    return new NodeDisplay(
        2,
        "127.0.0.1:8001",
        "running, pid 4712",
        new NodeView(2, "follower", 2, 1, 3, 3, 3, 40),
        new NodeFiles(
            2,
            "{\"term\": 2, \"command\": {\"VARIABLE\": \"somerandomhack\"}}\n",
            "{\"term\": 2, \"voted_for\": null}\n",
            "{\"VARIABLE\": \"somerandomhack\"}\n",
            "Leader is now: 127.0.0.1:8000\n"),
        0);
  }

  private static NodeDisplay absent() {
    return new NodeDisplay(
        3, "127.0.0.1:8002", "not started", null, new NodeFiles(3, "", "", "", ""), 0);
  }

  private static List<NodeDisplay> three() {
    return List.of(leader(), follower(), absent());
  }

  private static String draw(ClusterScreen areas, int columns, int rows) {
    List<String> lines = areas.draw(columns, rows, false);
    assertThat(lines).hasSize(rows).allSatisfy(line -> assertThat(line).hasSize(columns));
    List<String> stripped = new ArrayList<>();
    lines.forEach(line -> stripped.add(line.stripTrailing()));
    return String.join("\n", stripped) + "\n";
  }

  @Test
  void probesNeverPushOutTheLinesOfTheExercise() {
    List<String> exercise = leader().files().consoleLines();
    List<String> probes =
        List.of(
            "127.0.0.1:8001 rejected AppendEntries with prevLogIndex 3" + Narrator.STEP + "4 -> 1.",
            "127.0.0.1:8001" + Narrator.MATCHES + "0 after 2 probes; sending the later entries.");
    for (int position = 0; position <= exercise.size(); position++) {
      List<String> log = new ArrayList<>(exercise);
      log.addAll(position, probes);
      NodeFiles files = new NodeFiles(1, "", "", "", String.join("\n", log));
      List<NodeDisplay> nodes =
          List.of(new NodeDisplay(1, "", "running", null, files, 0), follower(), absent());
      ClusterScreen screen =
          new ClusterScreen("h", Collections.nCopies(9, "text"), nodes, 0, false, "f");
      assertThat(draw(screen, 80, 24)).contains(exercise);
      assertThat(draw(screen, 200, 40)).contains(log);
    }
  }

  @Test
  void colorMarksOnlyTheLeaderAStoppedNodeAndNewLines() {
    for (int size = 0; size < 9; size++) {
      for (int old = 0; old <= size; old++) {
        List<String> log = IntStream.range(0, size).mapToObj(i -> "event " + i).toList();
        NodeFiles files = new NodeFiles(3, "", "", "", String.join("\n", log));
        List<NodeDisplay> nodes =
            List.of(leader(), follower(), new NodeDisplay(3, "", "stopped", null, files, old));
        ClusterScreen screen = new ClusterScreen("h", List.of(), nodes, 1, false, "f");
        String colored = String.join("\n", screen.draw(80, 24, true));
        String plain = String.join("\n", screen.draw(80, 24, false));
        assertThat(colored.replaceAll("\\e\\[[\\d;]+m", "")).isEqualTo(plain);
        assertThat(colored)
            .contains("\u001b[1;32m=> node 1", "\n-- node 2", "\u001b[1;31m-- node 3")
            .doesNotContainPattern("36m ");
        for (int i = 0; i < size; i++) {
          assertThat(colored.contains("\u001b[36m" + log.get(i)))
              .isEqualTo(i >= old && plain.contains(log.get(i)));
        }
      }
    }
  }

  @Test
  void sixAreasOn80By24() {
    ClusterScreen areas =
        new ClusterScreen(" lab watch", List.of("A hint."), three(), 2, false, " q quit");
    assertThat(draw(areas, 80, 24)).isEqualTo(Snapshot.AREAS);
  }

  @Test
  void showsFilesAtFullWidth() {
    ClusterScreen areas = new ClusterScreen(" lab watch", List.of(), three(), 0, true, " q quit");
    assertThat(draw(areas, 80, 24)).isEqualTo(Snapshot.FILES);
  }

  @Test
  void longExplanationLeavesSpaceForEachFile() {
    ClusterScreen areas =
        new ClusterScreen("h", List.of("word ".repeat(200)), three(), 0, true, " q quit");
    assertThat(draw(areas, 80, 24))
        .contains(".state_machine", ".storage", "\"command\": {", "somerandomhack\"}}");
  }

  @Test
  void omittedLogEntriesAreCounted() {
    NodeDisplay node =
        new NodeDisplay(1, "", "", null, new NodeFiles(1, "a\nb\nc\n", "", "", ""), 0);
    assertThat(node.fileLines(80, 4))
        .map(String::strip)
        .endsWith(".log           ... 2 earlier lines", "c");
    assertThat(node.fileLines(80, 5)).map(String::strip).endsWith(".log           a", "b", "c");
  }

  @Test
  void allKeysFitTheSmallestTerminal() {
    assertThat(Controls.KEYS).hasSizeLessThanOrEqualTo(ClusterScreen.COLUMNS_MIN);
  }

  @Test
  void everySizeIsFilledExactly() {
    List<NodeDisplay> nine = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      nine.add(leader());
    }
    for (int rows = 24; rows < 60; rows++) {
      draw(
          new ClusterScreen("h", List.of("x ".repeat(200)), nine, 1, rows % 2 == 0, "f"),
          80 + rows,
          rows);
      draw(
          new ClusterScreen("h", List.of("x ".repeat(900)), three(), 1, rows % 2 == 0, "f"),
          81,
          rows);
    }
  }

  @Test
  void sanitizesEscapeSequences() {
    NodeDisplay evil =
        new NodeDisplay(
            1,
            "127.0.0.1:8000",
            "running",
            null,
            new NodeFiles(1, "", "", "{\"a\": \"\u001b[2J\"}\n", "\u001b[2J\u0007\n"),
            0);
    String drawn = draw(new ClusterScreen("h", List.of(), List.of(evil), 1, false, "f"), 80, 24);
    assertThat(drawn).doesNotContain("\u001b", "\u0007").contains(".[2J.");
  }

  @Test
  void smallTerminalShowsNotice() {
    ClusterScreen areas = new ClusterScreen("h", List.of(), three(), 1, false, "f");
    List<String> lines = TooSmallNotice.orElse(areas, 60, 20, false);
    assertThat(lines).hasSize(20).allSatisfy(line -> assertThat(line).hasSize(60));
    assertThat(String.join(" ", lines)).contains("at least 80 by 24", "60 by 20");
    assertThat(TooSmallNotice.orElse(areas, 10, 3, false)).hasSize(3);
  }
}
