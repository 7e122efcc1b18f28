package dev.balsa.lab.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.nodefiles.Layout;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabClusterTest {
  @TempDir private Path directory;

  @Test
  void listingIgnoresTheOutputOfTheLab() throws Exception {
    Directory.clear(new Layout(directory, 3, 8000));
    try (PrintStream redirected =
            new PrintStream(directory.resolve("output.txt").toFile(), StandardCharsets.UTF_8);
        Report report = new Report(redirected, directory.resolve("transcript.txt"))) {
      List<String> before = LabCluster.listing(directory);
      report.note("Node 4 is still starting after 10 s.");
      Files.writeString(directory.resolve("run.ndjson"), "{}");
      assertThat(LabCluster.listing(directory)).isEqualTo(before);
    }
  }

  @Test
  void listingShowsNewFilesAndTheGrowthOfANodesFiles() throws Exception {
    Layout layout = new Layout(directory, 3, 8000);
    Directory.clear(layout);
    for (Path file :
        List.of(
            layout.customLog(1),
            layout.transcript(1),
            layout.mirrors(1).log(),
            layout.hidden("settings"),
            Files.createDirectory(layout.store(1)).resolve("segment"))) {
      Files.writeString(file, "");
      List<String> before = LabCluster.listing(directory);
      Files.writeString(file, "x");
      assertThat(LabCluster.listing(directory)).as("%s", file).isNotEqualTo(before);
    }
    List<String> before = LabCluster.listing(directory);
    Files.createFile(directory.resolve("other"));
    assertThat(LabCluster.listing(directory)).isNotEqualTo(before);
  }
}
