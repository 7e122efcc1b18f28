package dev.balsa.lab.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.Requirement;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {
  @TempDir private Path directory;

  @Test
  void printsEventsConclusionsAndFailuresAndTranscribesEveryCheck() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Path transcript = directory.resolve("lab").resolve("transcript.txt");
    try (Report report =
        new Report(new PrintStream(bytes, true, StandardCharsets.UTF_8), transcript)) {
      report.check(Fact.equal(Requirement.LC_24, "node 2, term 1", "node 2, term 1"));
      report.check(Fact.equal(Requirement.LC_45, "none", "none"));
      report.conclude("Shown.");
      report.check(Fact.equal(Requirement.LC_15, "3\nfiles", "2 files"));
      report.conclude("Disproved.");
      report.summary();
      assertThat(report.failures()).isEqualTo(1);
      assertThat(report.unmet()).containsExactly(Requirement.LC_15);
    }
    String printed = bytes.toString(StandardCharsets.UTF_8);
    assertThat(printed)
        .startsWith(
            "   - Node 2, term 1.\nok   Shown.\n"
                + "FAIL every file is complete and well formed: "
                + "expected 3\\nfiles, found 2 files\n")
        .doesNotContain("Disproved")
        .containsPattern("2 passed, 1 failed, \\d+\\.\\d s\n$");
    assertThat(Files.readString(transcript))
        .isEqualTo(
            "ok   a leader is elected: node 2, term 1\nok   no process is left running: none\n"
                + printed.substring(printed.indexOf("ok   Shown")));
  }
}
