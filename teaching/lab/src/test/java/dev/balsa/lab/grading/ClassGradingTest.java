package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.LabCommand;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Tests that one command turns a download and a class list into a gradebook and a class page. */
class ClassGradingTest {
  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int grade(DrawnClass drawn, String profile, String list, String format) throws Exception {
    return new CommandLine(new LabCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(
            "grade",
            format,
            "--course=" + Files.writeString(directory.resolve("course"), profile),
            "--class=" + Files.writeString(directory.resolve("list.csv"), list),
            "--reports=" + directory.resolve("reports"),
            Files.write(directory.resolve("all.zip"), Submissions.zip(drawn.download)).toString());
  }

  @ParameterizedTest
  @EnumSource
  @FaultsTest
  void everyStudentGetsTheRightPointsAndNoFileIsLost(DrawnClass.Platform platform)
      throws Exception {
    DrawnClass drawn =
        new DrawnClass(directory, platform, 18, 14, Seeds.FIRST + platform.ordinal());
    drawn.download.put("index.html", new byte[1]);

    assertThat(grade(drawn, DrawnClass.PROFILE, drawn.classList(), "--csv")).as("%s", err).isZero();

    // Without an account, an oddity may be a doubt, and then nobody gets a 0 yet.
    CsvTable book = CsvTable.read(directory.resolve("reports/gradebook.csv"));
    for (int i = 0; i < drawn.points.size(); i++) {
      String cell = book.cell(i + 1, 3);
      if (!cell.isEmpty() || platform != DrawnClass.Platform.FOLDER) {
        assertThat(Double.valueOf(cell)).as("%s", out).isEqualTo(drawn.points.get(i));
      }
    }
    List<String> feedback = book.rows().stream().map(List::getLast).toList();
    if (platform == DrawnClass.Platform.FOLDER) {
      assertThat(err.toString()).contains("3 doubts remain.");
    } else {
      assertThat(feedback)
          .containsOnlyOnce("nothing was handed in")
          .filteredOn(UploadCheck.NOT_A_ZIP::equals)
          .hasSize(2);
    }
    assertThat(err.toString()).contains("These files match no student:", "  index.html");
    for (String path : drawn.download.keySet()) {
      assertThat(out + "\n" + err).contains(path.replaceFirst("/my-lab/.*", "/my-lab"));
    }
    assertThat(out.toString().lines().findFirst().orElseThrow()).endsWith(",upload,report,points");
  }

  @Test
  void classPageLinksReportsAndCollectsQuizAndAnswers() throws Exception {
    DrawnClass drawn = new DrawnClass(directory, DrawnClass.Platform.MOODLE, 3, 0, Seeds.FIRST);
    drawn.download.put("<img>.pdf", new byte[1]);

    assertThat(grade(drawn, DrawnClass.PROFILE, drawn.classList(), "--json")).isZero();

    // The last of the fixture's questions is answered correctly only by those who know all.
    long missed = drawn.points.stream().filter(points -> points < 15).count();
    assertThat(directory.resolve("reports/class.html"))
        .content(UTF_8)
        .contains("<td><a href=\"S1002.report.html\">S1002</a></td>", "&lt;img&gt;.pdf")
        .contains("?</td><td>" + missed + "</td><td>3</td>")
        .containsSubsequence(
            "<h2>Question 1", "S1000", "S1002", "stopped", "<h2>Question 2", "S1000", ">Two of")
        .doesNotContain("<img>", "without a number");
    assertThat(directory.resolve("reports/S1000.report.html"))
        .content(UTF_8)
        .containsSubsequence("✓ Passed", "<th>points</th>", "<td>S1000</td>", "graded: ");
    assertThat(out.toString()).contains("\"points\":1");
  }

  @Test
  void writesNoGradebookThatWouldBeWrong() throws Exception {
    DrawnClass drawn = new DrawnClass(directory, DrawnClass.Platform.FOLDER, 1, 0, Seeds.FIRST);
    assertThat(grade(drawn, "points-stage-2 = 1", drawn.classList(), "--csv")).isEqualTo(2);
    assertThat(grade(drawn, "", drawn.classList() + "A,B,s1000\n", "--csv")).isEqualTo(2);
    assertThat(err.toString())
        .contains("needs --run-code", "row 3: the number s1000 is also in row 2");
    assertThat(directory.resolve("reports")).doesNotExist();
  }

  @Test
  void answersAreSplitAtTheirNumbers() {
    for (String style :
        List.of("%d. ", "%d) ", "(%d) ", "Q%d ", "**Answer %d:** ", "## %d\r\n", "%d.")) {
      String text =
          "Asha\n"
              + style.formatted(2)
              + "Two\n   3. a list\n3 nodes\n8.5 s\n12:30 ok\n"
              + style.formatted(1)
              + "One\n2. again";
      assertThat(WrittenAnswers.split(text))
          .as(style)
          .isEqualTo(
              Map.of(
                  WrittenAnswers.UNNUMBERED,
                  "Asha",
                  2,
                  "Two\n   3. a list\n3 nodes\n8.5 s\n12:30 ok",
                  1,
                  "One\n2. again"));
    }
  }
}
