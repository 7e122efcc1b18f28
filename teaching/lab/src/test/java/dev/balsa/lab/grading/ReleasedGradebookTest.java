package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.LabCommand;
import dev.balsa.lab.submission.Student;
import dev.balsa.testing.Sources;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that the files of a released grading still serve as class lists. */
class ReleasedGradebookTest {
  private static final Path GOLDEN = Sources.root().resolve("testing/integration/golden/lab");

  @TempDir private Path directory;

  private String gradeLateUpload(String list) throws Exception {
    byte[] late =
        Submissions.zip(Submissions.run(directory, new Student("kl9", "Kim Lee", "B"), 0));
    StringWriter printed = new StringWriter();
    int code =
        new CommandLine(new LabCommand())
            .setOut(new PrintWriter(printed))
            .setErr(new PrintWriter(printed))
            .execute(
                "grade",
                "--course=" + GOLDEN.resolve("course.properties"),
                "--class=" + GOLDEN.resolve(list),
                "--reports=" + directory.resolve("reports"),
                Files.write(directory.resolve("kl9.zip"), late).toString());
    assertThat(code).as("%s", printed).isZero();
    return Files.readString(directory.resolve("reports/gradebook.csv"), UTF_8);
  }

  @Test
  void gradebookKeepsItsPointsAndTakesALateUpload() throws Exception {
    assertThat(gradeLateUpload("gradebook.csv").lines())
        .containsExactly(
            "\uFEFFNetID;Last name;First name;Lab 1;Raft lab;Raft lab feedback",
            "jd7;Doe;Jané;7,5;7,5;",
            "kl9;Lee;Kim;9;3;",
            "tb2;Berg;Tom;-;0;nothing was handed in");
  }

  @Test
  void classListGetsThePoints() throws Exception {
    assertThat(gradeLateUpload("class-list.csv").lines()).contains("kl9;Lee;Kim;9;3;");
  }
}
