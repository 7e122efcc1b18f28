package dev.balsa.lab.grading;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.LabCommand;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.LabFixtures;
import dev.balsa.lab.submission.Student;
import dev.balsa.testing.SystemTest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that one command grades a Moodle download with 200 distinct students and runs. */
@SystemTest
class WholeClassTest {
  private static final int STUDENTS = 200;
  private static final int CORRUPT = 77;
  private static final List<String> NAMES = List.of("Asha Rao", "José Müller", "王 芳", "Zoë O'Neil");

  @TempDir private Path directory;

  private static Student student(int number) {
    return new Student("PES" + (1_000 + number), NAMES.get(number % NAMES.size()), "B");
  }

  static Path download(Path directory) throws Exception {
    Map<String, byte[]> download = new TreeMap<>();
    for (int i = 0; i < STUDENTS; i++) {
      Student student = student(i);
      Map<String, byte[]> files = Submissions.run(directory, student, i);
      byte[] archive =
          Submissions.zip(Submissions.with(files, "quiz.json", LabFixtures.quiz(i % 11)));
      download.put(
          student.name()
              + "_"
              + i
              + "_assignsubmission_file_/"
              + Course.DEFAULT.archive(student)
              + ".zip",
          i == CORRUPT ? Arrays.copyOf(archive, archive.length / 2) : archive);
    }
    return Files.write(directory.resolve("Raft lab.zip"), Submissions.zip(download));
  }

  @Test
  void oneCorruptArchiveFailsOnlyItsOwnStudent() throws Exception {
    Path reports = directory.resolve("reports");
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();

    int exitCode =
        new CommandLine(new LabCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(
                "grade", "--csv", "--reports", reports.toString(), download(directory).toString());

    assertThat(exitCode).isZero();
    List<String> lines = out.toString().lines().toList();
    assertThat(lines).hasSize(1 + STUDENTS);
    assertThat(lines.getFirst()).startsWith("section,SRN,name,result,2a,2b,2c,quiz,challenges,");
    for (int i = 0; i < STUDENTS; i++) {
      String grade = i == CORRUPT ? "FAIL,,,,,,\"cannot read" : "ok,ok,ok,ok," + i % 11 + ",,,,";
      assertThat(lines.get(1 + i))
          .startsWith("B," + student(i).srn() + ",\"" + student(i).name() + "\"," + grade);
    }
    assertThat(reports.toFile().list()).hasSize(STUDENTS).contains("class.html");
    assertThat(err.toString()).contains("#-", "] 100/200 uploads", "#] 200/200 uploads");
  }
}
