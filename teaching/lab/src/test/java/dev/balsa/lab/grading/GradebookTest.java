package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.submission.Challenges;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Inspection;
import dev.balsa.lab.submission.Quiz;
import dev.balsa.lab.submission.Step;
import dev.balsa.lab.submission.Student;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.io.function.Uncheck;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the lists of these tests, a vertical bar ends a line. */
class GradebookTest {
  private static final List<Step> STEPS =
      Inspection.PARTS.stream()
          .map(part -> new Step(part, Requirement.LC_24, Outcome.pass("")))
          .toList();

  @TempDir private Path directory;
  private final List<Graded> uploads =
      new ArrayList<>(List.of(passing("a.zip", "0042", "Asha Rao")));
  private String profile = "points-2c = 0,5";

  private static Graded passing(String path, String number, String name) {
    Result result =
        new Result(new Student(number, name, ""), STEPS, "", null, null, null, List.of());
    return new Graded(
        new Upload(path, 0, new Upload.Unusable("")), result, List.of(), 0, Path.of(""));
  }

  private Course course() throws IOException {
    return Course.read(Files.writeString(directory.resolve("profile"), profile));
  }

  private Gradebook gradebook(byte[] list) throws IOException {
    return new Gradebook(
        CsvTable.read(Files.write(directory.resolve("list.csv"), list)), uploads, course());
  }

  private Gradebook gradebook(String list) throws IOException {
    return gradebook(list.replace("|", "\r\n").getBytes(UTF_8));
  }

  private String csv(String list) throws IOException {
    String csv = gradebook(list).csv();
    assertThat(csv).startsWith("\uFEFF");
    return csv.substring(1).replace("\r\n", "|").replace("nothing was handed in", "none");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ID,Name|7,Tom Berg|0042,आशा राव",
        "\uFEFFName;ID|Berg, Tom;7|Rao, Asha;42",
        "sep=;|Name;ID|Tom;7|Asha;42.0",
        "Name\tID|Tom\t7|Asha\t 0042\u00A0",
        "Fall 2026,|Course:,Systems|,||Name,ID|Tom,7|,|Name,ID|Asha,'0042||",
        "Class list|ID|7|42",
        "Name,ID in 2026|Tom Berg,|Asha,42",
        "Email,Login|7@example.org,7|42@example.org,42",
        "Last Name,First Name,Email|Berg,Tom,tom@example.org|RAO,Ásha,asha@example.org",
        "Name,ID|\"Berg,|Tom\",7|Asha Rao,42"
      })
  void findsTheStudentsInOrdinaryLists(String list) throws IOException {
    for (byte[] saved :
        List.of(
            list.replace('|', '\n').getBytes(UTF_8),
            ("\uFEFF" + list.replace("\uFEFF", "").replace("|", "\r\n")).getBytes(UTF_16LE))) {
      Gradebook gradebook = gradebook(saved);
      assertThat(gradebook.matched().stream().map(each -> each.result().fault()))
          .containsExactly("nothing was handed in", "");
      assertThat(gradebook.unmatched()).isEmpty();
    }
  }

  @Test
  void keepsTheListAndCanBeReadAgain() throws IOException {
    String book = csv("Name;ID;Lab 1|Tom;7;-|आशा राव;0042;-1,5");
    assertThat(book)
        .isEqualTo(
            "Name;ID;Lab 1;Raft lab;Raft lab feedback|Tom;7;-;0;none|आशा राव;0042;-1,5;2,5;|");
    assertThat(csv(book)).isEqualTo(book);
  }

  @Test
  void followsThePlatformsConventions() throws IOException {
    assertThat(csv("Student,SIS User ID,Raft lab (81)|Points Possible,,|\"Rao, Asha\",0042,"))
        .isEqualTo(
            "Student,SIS User ID,Raft lab (81),Raft lab feedback|Points Possible,,2.5,|\"Rao, Asha\",0042,2.5,|");
    assertThat(csv("OrgDefinedId,End-of-Line Indicator|#0042,#").replace("\"", ""))
        .isEqualTo(
            "OrgDefinedId,Raft lab Points Grade,Raft lab feedback Text Grade,End-of-Line Indicator|#0042,2.5,,#|");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '!',
      textBlock =
          """
          ID,Name|42,A|7,B|042,C      ! row 4: the number 042 is also in row 2
          Seat,ID|42,7|7,42           ! both column 1 and column 2
          7,Tom|42,Asha               ! row 2: there are no headings
          ID,Name|7,Berg, Tom|42,Asha ! row 2: there are more cells than headings
          ID,Name|42,A|"7,B|8,C       ! misplaced quotation mark
          ID,Name|1.2E+11,B|42,A      ! row 2: a spreadsheet has rounded
          ID;Name,Year|42;A,1         ! can be split at ',' as well as at ';'
          ID,Name|7,Tom               ! neither the number nor the name
          """)
  void ambiguousListGetsAMessage(String list, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> gradebook(list))
        .withMessageContainingAll("list.csv", message);
  }

  @Test
  void listInALegacyEncodingIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> gradebook("ID,Name\n42,José".getBytes(ISO_8859_1)))
        .withMessageContaining("list.csv is not valid UTF-8");
  }

  @Test
  void profileSelectsAmongColumnsWithNumbers() throws IOException {
    profile = "id-label = id";
    assertThat(csv("Seat,ID|42,7|7,42")).endsWith("|42,7,0,none|7,42,3,|");
  }

  /** Asha Rao has a right upload, and Tom Berg and Meena Iyer have at most the given one. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '!',
      textBlock =
          """
          b.zip                   ! 7      ! Thomas Berg ! 2.5 ! 0
          b.zip                   ! 7      ! टॉम         ! 2.5 ! 0
          b.zip                   ! 7      ! Your Name   ! 2.5 ! 0
          b.zip                   ! 7      ! T.          ! 2.5 ! 0
          bergtom_1_1_b.zip       ! 7      ! Nickname    ! 2.5 ! 0
          b.zip                   ! NUMBER ! Tom Berg    ! 2.5 ! 0
          b.zip                   ! 42     ! Tom Berg    ! 2.5 ! 0
          bergtom_501_1_b.zip     ! 77     ! Nickname    ! 2.5 ! 0
          b.zip                   ! 77     ! Tom Berg    ! ''  ! 0
          bergtom_999_1_b.zip     ! 77     ! Tom Berg    ! ''  ! 0
          b.zip                   ! 8      ! Tom Berg    ! 2.5 ! 0
          b.zip                   ! 8      ! Not Listed  ! 0   ! ''
          b.zip                   ! 8      ! Asha Rao    ! 0   ! 0
          iyermeena_502_1_b.zip   ! 8      ! Tom Berg    ! ''  ! ''
          bergtom_501_1_b.zip     ! 8      ! Meena Iyer  ! ''  ! ''
          bergtom_501_1_b.zip     ! 42     ! Asha Rao    ! ''  ! 0
          b.zip                   ! 77     ! Not Listed  ! 0   ! 0
          """)
  void pointsNeedSignsThatAgree(String path, String number, String name, String tom, String meena)
      throws IOException {
    uploads.add(passing(path, number, name));
    profile += "\nid-label = No";
    assertThat(points("No,Name,User|42,Asha Rao,500|7,\"Berg, Tom\",501|8,Meena Iyer,502"))
        .containsExactly("2.5", tom, meena);
  }

  @Test
  void firstNameOrSimilarNameProvesNothingWithoutTheAccount() throws IOException {
    String list = "ID,First name,Last name|42,Asha,Rao|7,Tom,Berg|8,Thomas,Berg";
    for (String name : List.of("Tom", "Tom Berg")) {
      uploads.add(passing("b.zip", "8", name));
      assertThat(points(list)).containsExactly("2.5", "", "");
      uploads.removeLast();
    }
    uploads.add(passing("bergtom_1_1_b.zip", "8", "Tom Berg"));
    assertThat(points(list)).containsExactly("2.5", "2.5", "0");
    uploads.set(1, passing("b.zip", "NUMBER", "Tom"));
    assertThat(points(list)).containsExactly("2.5", "", "0");
    assertThat(points("ID,Name|42,Asha Rao|7,Tom")).containsExactly("2.5", "2.5");
  }

  private List<String> points(String list) throws IOException {
    return gradebook(list).matched().stream()
        .map(each -> Gradebook.points(each.result(), Uncheck.get(this::course)))
        .toList();
  }

  @Test
  void nobodyGetsAnotherStudentsPointsInDrawnClasses() throws IOException {
    Random random = new Random(Seeds.FIRST);
    for (int round = 0; round < 200; round++) {
      uploads.subList(1, uploads.size()).clear();
      StringBuilder list = new StringBuilder("ID,Name|42,Asha Rao");
      List<String> own = new ArrayList<>(List.of("a.zip"));
      for (int i = 0; i < 8; i++) {
        String name = "Jo " + (char) ('a' + i) + "x";
        list.append("|S" + i + "," + name);
        own.add(i + ".zip");
        switch (random.nextInt(4)) {
          case 0 -> uploads.add(passing(i + ".zip", "S" + i, name));
          case 1 -> uploads.add(passing(i + ".zip", "S" + random.nextInt(10), name));
          case 2 -> uploads.add(passing("namesake" + i + ".zip", "T" + i, name));
          default -> {}
        }
      }
      profile = "id-label = ID";
      List<Graded> matched = gradebook(list.toString()).matched();
      for (int i = 0; i < own.size(); i++) {
        String path = own.get(i);
        Graded graded = matched.get(i);
        assertThat(graded.upload().path()).isIn("", path);
        if (uploads.stream().anyMatch(each -> each.upload().path().equals(path))) {
          assertThat(Gradebook.points(graded.result(), course())).isIn("", "3");
        }
      }
    }
  }

  @Test
  void namesakeIsInDoubtEvenAsTheOnlyUpload() throws IOException {
    assertThat(points("SRN,Name|7,Tom Berg|8,Asha Rao")).containsExactly("0", "");
    assertThat(points("SRN,Name|,Tom Berg|,Asha Rao")).containsExactly("0", "2.5");
  }

  @Test
  void keepsThePointsOfStudentsWhoAreNotInTheDownload() throws IOException {
    assertThat(csv("ID,Raft lab|42,1|7,2|8,-|9,0.00")).endsWith("|42,2.5,|7,2,|8,0,none|9,0,none|");
  }

  @Test
  void gradeThatEqualsAStudentNumberIsNoNumber() throws IOException {
    uploads.add(passing("b.zip", "X1", "Jo Li"));
    uploads.add(passing("c.zip", "X2", "Tom Berg"));
    assertThat(csv("Name,Lab 1|Ravi Nair,42|Asha Rao,9|Jo Li,8|Tom Berg,7"))
        .contains("|Ravi Nair,42,0,none|Asha Rao,9,2.5,|");
  }

  @Test
  void nobodyGetsPointsOnDoubtfulEvidence() throws IOException {
    profile += "\nid-label = ID";
    uploads.add(passing("b.zip", "X1", "Jo Li"));
    uploads.add(passing("c.zip", "X2", "Tom Berg"));
    uploads.add(passing("d.zip", "X3", "Tom Berg"));
    uploads.add(passing("e.zip", "X4", "Asha Rao"));
    uploads.add(passing("f.zip", "5", "Ravi Kumar"));
    String list = "ID,Name|42,Asha Rao|1,Jo Li|2,Jo Li|3,Tom Berg|4,Ravi Kumar|5,Ravi Kumar Singh";
    assertThat(points(list)).containsExactly("2.5", "", "", "", "", "");
    assertThat(csv(list)).contains("|3,Tom Berg,,not graded yet");
    uploads.add(passing("g.zip", "4", "Ravi Kumar"));
    assertThat(points(list)).endsWith("2.5", "2.5");
    assertThat(gradebook(list).unmatched().stream().map(each -> each.upload().path()))
        .containsExactly("b.zip", "c.zip", "d.zip", "e.zip");
  }

  @Test
  void addsThePointsOfAllPartsButNoneForACopiedRun() throws IOException {
    profile =
        "points-quiz = 20\npoints-challenges = 1\npoints-stage-1 = 100\npoints-stage-2 = 200\npoints-stage-3 = 400";
    Result result =
        new Result(
            Student.NONE,
            STEPS,
            "",
            new Quiz(Map.of("a", true, "b", false)),
            new Challenges(List.of("a", "b"), List.of()),
            new CodeResult(true, 2),
            List.of());
    assertThat(Points.of(result, course())).isEqualTo("305.29");
    assertThat(Points.of(result.withFault(Roster.SAME_RUN), course())).isEqualTo("302.29");
  }

  @Test
  void noCellIsAFormulaUnderEitherSeparator() throws IOException {
    Random random = new Random(Seeds.FIRST);
    String alphabet = "=@+-,;\" \t\nx";
    for (int i = 0; i < 2_000; i++) {
      String cell =
          random
              .ints(5, 0, alphabet.length())
              .mapToObj(at -> "" + alphabet.charAt(at))
              .collect(Collectors.joining());
      String text =
          new CsvTable(directory, i % 2 == 0 ? ',' : ';', List.of(List.of("a", cell, cell))).text();
      for (char separator : ",;".toCharArray()) {
        try (CSVParser parser =
            CSVParser.parse(text, CSVFormat.EXCEL.builder().setDelimiter(separator).get())) {
          assertThat(parser.stream().flatMap(row -> row.stream()))
              .as(text)
              .noneMatch(each -> each.matches("(?s) *[=@+-].*"));
        }
      }
    }
  }
}
