package dev.balsa.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.evidence.Browser;
import dev.balsa.lab.process.ProcessRegistry;
import dev.balsa.lab.submission.HandIn;
import dev.balsa.lab.submission.Student;
import dev.balsa.server.process.ExitCode;
import dev.balsa.testing.BrowserTest;
import dev.balsa.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** From the student's folder to the teacher's table, by the commands alone. */
class SubmissionCommandsTest {
  private static final String FILE = "B_PES1UG20CS001_Asha-Rao_E4";

  @TempDir private Path folder;

  private static int lab(String... arguments) {
    return new CommandLine(new LabCommand()).execute(arguments);
  }

  @Test
  @BrowserTest
  void aFinishedExerciseIsHandedInAndMarked() throws Exception {
    Prerequisites.require(Browser.find().isPresent(), "no Chromium or Chrome is installed");
    HandIn.folder(folder, HandIn.ASHA, 0);
    Files.writeString(folder.resolve("run.ndjson"), "{\"kind\":\"recording\",\"schema\":1}\n");
    Files.writeString(folder.resolve("notes.txt"), "mine");

    assertThat(lab("submit", "--dir", folder.toString())).isZero();

    Path archive = folder.resolve(FILE + ".zip");
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      assertThat(zip.stream().map(each -> each.getName()))
          .contains(
              "127.0.0.1_8000.log",
              "127.0.0.1_8001.storage",
              "127.0.0.1_8002.state_machine",
              "node1_CUSTOMLOG.log",
              "node3_TRANSCRIPT.ndjson",
              "report.html",
              "report.pdf",
              "run.ndjson.gz",
              "student.json")
          .doesNotContain("notes.txt", "run.ndjson");
    }
    assertThat(folder.resolve(FILE + ".html")).isNotEmptyFile();
    assertThat(lab("check", archive.toString())).isZero();
    assertThat(lab("check", folder.toString())).isZero();
    assertThat(lab("grade", folder.toString())).isZero();
  }

  @Test
  void anUnfinishedOneIsRefused() throws IOException {
    String dir = folder.toString();
    assertThat(lab("submit", "--dir", dir))
        .as("no working folder")
        .isEqualTo(ExitCode.USAGE.number());
    assertThat(lab("init", "--dir", dir, "--srn", "PES1UG20CS001")).isZero();
    assertThat(lab("submit", "--dir", dir)).as("no name").isEqualTo(ExitCode.USAGE.number());
    assertThat(lab("init", "--dir", dir, "--name", "Asha Rao", "--section", "B")).isZero();
    assertThat(Student.of(folder)).isEqualTo(HandIn.ASHA);
    assertThat(lab("submit", "--dir", dir)).as("not done").isEqualTo(ExitCode.FAILED.number());
    assertThat(lab("check", dir)).isEqualTo(ExitCode.FAILED.number());
    new ProcessRegistry(folder).enter(1);
    assertThat(lab("submit", "--dir", dir)).as("running").isEqualTo(ExitCode.SECOND_COPY.number());
    assertThat(folder.resolve(FILE + ".zip")).doesNotExist();
  }

  @Test
  void aFolderInWhichNodesHaveRunKeepsItsStudent() throws Exception {
    HandIn.folder(folder, HandIn.ASHA, 0);
    assertThat(lab("init", "--dir", folder.toString(), "--srn", "OTHER"))
        .isEqualTo(ExitCode.USAGE.number());
    assertThat(Student.of(folder)).isEqualTo(HandIn.ASHA);
  }

  @Test
  void whatIsNotThereIsWrongUsage() {
    assertThat(lab("check", folder.resolve("x.zip").toString())).isEqualTo(ExitCode.USAGE.number());
    assertThat(lab("grade", folder.resolve("x").toString())).isEqualTo(ExitCode.USAGE.number());
    assertThat(lab("grade")).isEqualTo(ExitCode.USAGE.number());
  }
}
