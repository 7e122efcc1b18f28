package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Student;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every student's files have names of their own, which are valid on Linux, macOS and Windows. */
class FileNamesTest {
  /** Few parts, so that drawn numbers resemble each other. */
  private static final List<String> PARTS =
      List.of("a", "A", "2", "con", "COM1", "/", "/", ".", ".", "_", "-", "+", "@", "\\", " ", ":");

  private static final List<String> NAMES =
      List.of(
          "O’Brien",
          "Ravi s/o Kumar",
          "Doe, Jane (\"Jo\")",
          "'t Hart",
          "Gal·la",
          "ジョン・スミス",
          "علی\u200Cرضا",
          "Con",
          "𠮷".repeat(60));

  @TempDir private Path directory;

  /** Returns students whose numbers differ in more than case. */
  private static List<Student> draw(int count) {
    Map<String, Student> students = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String number :
        List.of("2021/CS/045", "BL.EN.U4CSE20001", "a", "a.2", "9/".repeat(19) + "99")) {
      students.put(number, new Student(number, NAMES.getLast(), "B".repeat(20)));
    }
    Random random = new Random(1);
    while (students.size() < count) {
      StringBuilder number = new StringBuilder();
      random.ints(1 + random.nextInt(5), 0, PARTS.size()).forEach(i -> number.append(PARTS.get(i)));
      String name = NAMES.get(random.nextInt(NAMES.size()));
      try {
        students.putIfAbsent(number.toString(), new Student(number.toString(), name, "B"));
      } catch (IllegalArgumentException rejected) {
        assertThat(rejected).hasMessageStartingWith("A student number");
      }
    }
    return List.copyOf(students.values());
  }

  private static void assertPortableAndDistinct(Stream<String> names) {
    List<String> folded = names.map(name -> name.toUpperCase(Locale.ROOT)).toList();
    assertThat(folded).doesNotHaveDuplicates();
    for (String name : folded) {
      assertThat(name)
          .doesNotContainPattern("[<>:\"/\\\\|?*\\p{C}]|^[.-]|[. ]$")
          .doesNotContainPattern("^(CON|PRN|AUX|NUL|COM\\d|LPT\\d)(\\.|$)");
      assertThat(name.getBytes(UTF_8)).hasSizeLessThanOrEqualTo(255);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "directory = {id}\narchive = {id}", "archive = {name}.{id}"})
  @FaultsTest
  void directoriesAndArchives(String profile) throws IOException {
    Course course = Course.read(Files.writeString(directory.resolve("profile"), profile));
    List<Student> students = draw(1_000);
    assertPortableAndDistinct(students.stream().map(course::directory));
    assertPortableAndDistinct(
        students.stream().map(student -> course.archive(student) + ".zip.unfinished"));
  }

  @Test
  void archiveNameIdentifiesTheStudent() {
    for (Student student : draw(1_000)) {
      // An underscore also separates the fields of the name.
      if (!student.srn().contains("_")) {
        assertThat(Course.DEFAULT.studentIn(Course.DEFAULT.archive(student) + ".zip").srn())
            .isEqualTo(student.srn());
      }
    }
  }

  @Test
  void reportsAndCode() throws Exception {
    List<Student> students = new ArrayList<>(draw(100));
    students.add(new Student("A", "Another Account", "B"));
    Path download = directory.resolve("in");
    for (int i = 0; i < students.size(); i++) {
      Path upload = Files.createDirectories(download.resolve("s" + i + "_1_assignsubmission_"));
      students.get(i).write(upload);
      Files.writeString(upload.resolve("MyRaft.java"), students.get(i).srn());
    }
    Path reports = directory.resolve("reports");

    List<Row> rows =
        new Grading(Course.DEFAULT, false, new ChallengeJar(), null, Grading.DEFAULT_TIMEOUT)
            .grade(
                download,
                null,
                reports,
                new ProgressBar(new PrintWriter(Writer.nullWriter()), false))
            .rows();

    assertThat(rows.stream().map(row -> row.result().student()))
        .containsExactlyInAnyOrderElementsOf(students);
    assertThat(reports.toFile().list()).hasSize(2 * students.size() + 1);
    assertPortableAndDistinct(Stream.of(reports.toFile().list()));
    for (Row row : rows) {
      assertThat(Path.of(row.report().replace("report.html", "MyRaft.java")))
          .hasContent(row.result().student().srn());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"=1+1", "@a", "a\nb", "a\u001b", "a\u202Eb"})
  void nameCannotControlATerminalOrSpreadsheet(String name) {
    assertThatIllegalArgumentException().isThrownBy(() -> new Student("1", name, ""));
  }
}
