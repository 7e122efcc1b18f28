package dev.balsa.core.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs every script in {@code src/test/scenarios} and compares its output with the expected
 * transcript. {@code -Dbalsa.rewrite=true} regenerates the transcripts; review the diff.
 */
class ScenarioTest {
  private static final Path SCENARIOS =
      Path.of(System.getProperty("basedir", "."), "src", "test", "scenarios");
  private static final boolean REWRITE = Boolean.getBoolean("balsa.rewrite");

  @TestFactory
  Stream<DynamicTest> scenarios() throws IOException {
    List<Path> files;
    try (Stream<Path> listed = Files.list(SCENARIOS)) {
      files = listed.filter(file -> file.toString().endsWith(".txt")).sorted().toList();
    }
    assertThat(files).hasSizeGreaterThanOrEqualTo(12);
    return files.stream()
        .map(file ->
            DynamicTest.dynamicTest(
                file.getFileName().toString(), file.toUri(), () -> check(file)));
  }

  private static void check(Path file) throws IOException {
    String expected = Files.readString(file);
    String actual = run(expected);
    if (REWRITE) {
      Files.writeString(file, actual);
    } else {
      assertThat(actual).as("%s; regenerate with -Dbalsa.rewrite=true", file).isEqualTo(expected);
    }
  }

  /** Keeps comments and commands, and replaces the text below the dashes with the actual output. */
  private static String run(String script) {
    Scenario scenario = new Scenario();
    StringBuilder played = new StringBuilder();
    boolean inOutput = false;
    for (String line : script.lines().toList()) {
      if (line.isBlank()) {
        inOutput = false;
        played.append('\n');
      } else if (line.startsWith("#")) {
        played.append(line).append('\n');
      } else if (line.equals("----")) {
        inOutput = true;
      } else if (!inOutput) {
        played.append(line).append("\n----\n").append(scenario.run(line));
      }
    }
    return played.toString();
  }
}
