package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.LabCommand;
import dev.balsa.lab.submission.LabFixtures;
import dev.balsa.lab.submission.Student;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * A lecturer's directory, in which tests upload, grade and edit tables. A passing upload is worth 3
 * points plus its quiz. In the text of a table, a vertical bar ends a line.
 */
final class Classroom {
  final Path reports;
  final Map<String, byte[]> download = new TreeMap<>();
  Path list;

  /** The text of the course profile; "" leaves out the option. */
  String profile = "points-quiz = 10";

  String out = "";
  String err = "";
  private final Path directory;
  private int runs;

  Classroom(Path directory, String list) throws IOException {
    this.directory = Files.createTempDirectory(directory, "class");
    this.reports = this.directory.resolve("reports");
    this.list = this.directory.resolve("list.csv");
    list(list);
  }

  void list(String text) throws IOException {
    list = Files.writeString(directory.resolve("list.csv"), text.replace("|", "\r\n"));
  }

  /** Returns the files of a new run, which is packed later than all before it. */
  Map<String, byte[]> work(String number, String name, int points) throws Exception {
    Map<String, byte[]> files = Submissions.run(directory, new Student(number, name, "A"), ++runs);
    files.put("quiz.json", LabFixtures.quiz(points - 3).getBytes(UTF_8));
    files.put("answers.txt", ("1. Answer of run " + runs + ".").getBytes(UTF_8));
    return files;
  }

  byte[] upload(String path, String number, String name, int points) throws Exception {
    Map<String, byte[]> files = work(number, name, points);
    byte[] archive = Submissions.zip(files, Submissions.NOON_MILLIS + runs * 2_000L, UTF_8);
    download.put(path, archive);
    return archive;
  }

  /** Uploads the last run again, with another student's number and name in all its files. */
  void uploadCopy(String path, String number, String name, int points) throws Exception {
    runs--;
    upload(path, number, name, points);
  }

  /** Runs the command on the download, or without one if it is empty, and returns the exit code. */
  int run(String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("grade", "--reports=" + reports));
    if (!profile.isEmpty()) {
      arguments.add("--course=" + Files.writeString(directory.resolve("profile"), profile));
    }
    if (Files.exists(list)) {
      arguments.add("--class=" + list);
    }
    arguments.addAll(List.of(options));
    if (!download.isEmpty()) {
      arguments.add(
          Files.write(directory.resolve("all.zip"), Submissions.zip(download)).toString());
    }
    StringWriter printed = new StringWriter();
    StringWriter errors = new StringWriter();
    int code =
        new CommandLine(new LabCommand())
            .setOut(new PrintWriter(printed))
            .setErr(new PrintWriter(errors))
            .execute(arguments.toArray(String[]::new));
    out = printed.toString();
    err = errors.toString();
    return code;
  }

  /** Grades and empties the download, and returns the gradebook's points, separated by slashes. */
  String grade(String... options) throws IOException {
    assertThat(run(options)).as("%s", err).isZero();
    download.clear();
    return String.join(
        "/",
        column(
            "gradebook.csv", "(Assignment: )?Raft lab(?! feedback| \\(pre).*|Grade|Total Score"));
  }

  /** Returns the message of a run that must stop, and must change no file. */
  String refusal(String... options) throws IOException {
    Map<Path, String> before = files();
    assertThat(run(options)).as("%s", err).isEqualTo(2);
    assertThat(files()).isEqualTo(before);
    return err;
  }

  /** Returns a hash of each file in the report directory. */
  Map<Path, String> files() throws IOException {
    Map<Path, String> hashes = new TreeMap<>();
    try (Stream<Path> all = Files.exists(reports) ? Files.walk(reports) : Stream.empty()) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        hashes.put(file, UUID.nameUUIDFromBytes(Files.readAllBytes(file)).toString());
      }
    }
    return hashes;
  }

  /** Returns the lines in which the last run told what had changed. */
  List<String> changes() {
    return err.lines()
        .filter(line -> line.matches("  [^:]+: \\S+ to \\S+, because .*"))
        .map(String::strip)
        .toList();
  }

  /** Returns the lines of the decisions that are open doubts. */
  List<List<String>> open() throws IOException {
    return table("decisions.csv").rows().stream()
        .filter(line -> line.get(6).startsWith("open: "))
        .toList();
  }

  int doubts() {
    return Integer.parseInt(err.lines().toList().getLast().split(" ", 2)[0]);
  }

  String text(String file) throws IOException {
    return Files.readString(reports.resolve(file)).replace("\r\n", "|").replace("\uFEFF", "");
  }

  CsvTable table(String file) throws IOException {
    return CsvTable.read(reports.resolve(file));
  }

  /** Returns the cells below the heading that matches a pattern. */
  List<String> column(String file, String heading) throws IOException {
    List<String> cells = new ArrayList<>();
    CsvTable table = table(file);
    int column = -1;
    for (int row = 0; row < table.rows().size(); row++) {
      if (column >= 0) {
        cells.add(table.cell(row, column));
      }
      for (int i = 0; column < 0 && i < table.rows().get(row).size(); i++) {
        column = table.cell(row, i).matches(heading) ? i : -1;
      }
    }
    return cells;
  }

  /** Types into the first row that contains a text. */
  void type(String file, String rowText, String heading, String text) throws IOException {
    CsvTable table = table(file);
    List<List<String>> rows = new ArrayList<>();
    table.rows().forEach(row -> rows.add(new ArrayList<>(row)));
    rows.stream()
        .filter(row -> String.join(",", row).contains(rowText))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + rowText + " in " + rows))
        .set(rows.getFirst().indexOf(heading), text);
    Files.writeString(table.file(), new CsvTable(table.file(), table.separator(), rows).text());
  }

  void decide(String rowText, String heading, String text) throws IOException {
    type("decisions.csv", rowText, heading, text);
  }
}
