package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Grades drawn classes of 200 several times, while the lecturer decides and enters points. */
@FaultsTest
class DrawnCourseTest {
  private static final int SIZE = 200;
  private static final List<String> GIVEN =
      List.of("Asha Arjun Anna José Zoë Mohan Meena Tom Tim Li Lina Ravi Nikhil Jo 芳".split(" "));
  private static final List<String> FAMILY =
      List.of("Rao Kumar Singh Müller Li Berg O'Neil Iyer Nair Wu García Mohan V 王".split(" "));

  /** The arguments of the formats are the given name, the family name and the index. */
  enum Layout {
    FOLDER("SRN,Name,Raft lab", "S1%3$03d,%1$s %2$s,", "%3$d/lab.zip"),
    MOODLE(
        "First name;Last name;ID number;Assignment: Raft lab (Real)",
        "%s;%s;S1%03d;-",
        "%s %s_%d_assignsubmission_file/lab.zip"),
    CANVAS(
        "Student,ID,SIS User ID,Section,Raft lab (81)",
        "\"%2$s, %1$s\",%3$d,S1%3$03d,A,",
        "%2$s%1$s_%3$d_9%3$d_lab.zip"),
    BLACKBOARD(
        "Last Name,First Name,Username,Student ID,Raft lab [Total Pts: 13 Score]",
        "%2$s,%1$s,u%3$d,S1%3$03d,",
        "Raft_u%3$d_attempt_2026-01-05-10-00-00_lab.zip"),
    BRIGHTSPACE(
        "OrgDefinedId,Last Name,First Name,Raft lab Points Grade,End-of-Line Indicator",
        "#S1%3$03d,%2$s,%1$s,,#",
        "%3$d-77 - %1$s %2$s - Jan 5, 2026 1000 AM/lab.zip"),
    GRADESCOPE(
        "Name,SID,Email,Raft lab",
        "%1$s %2$s,S1%3$03d,u%3$d@example.org,",
        "submission_%3$d/lab.zip");

    final String headings;
    final String row;
    final String path;

    Layout(String headings, String row, String path) {
      this.headings = headings;
      this.row = row;
      this.path = path;
    }
  }

  record Person(int index, String given, String family) {
    String number() {
      return "S1%03d".formatted(index);
    }

    String name() {
      return given + " " + family;
    }

    String in(String format) {
      return format.formatted(given, family, index);
    }
  }

  @TempDir private Path directory;
  private final List<Person> people = new ArrayList<>();
  private final Map<Person, Integer> earned = new HashMap<>();
  private final Map<Person, Integer> extra = new HashMap<>();
  private final Map<Person, Integer> overridden = new HashMap<>();
  private final Map<Person, Integer> entered = new HashMap<>();
  private final Map<Person, String> comments = new HashMap<>();

  /** The students whose number and name both fit no row. */
  private final Set<Person> strangers = new HashSet<>();

  private Random random;
  private Layout layout;
  private Classroom room;

  @ParameterizedTest
  @EnumSource
  void nobodyGetsWrongPointsAndNoEntryIsLost(Layout drawn) throws Exception {
    String list = enroll(drawn, Seeds.FIRST);
    List<Person> order = new ArrayList<>(people);
    Collections.shuffle(order, random);

    Map<String, byte[]> onTime = upload(order.subList(0, 160));
    gradeAndCheck();
    int doubts = room.doubts();
    decideAll();
    gradeAndCheck();
    room.list = room.reports.resolve("gradebook.csv");
    enterPoints(order.subList(0, 100), order.subList(195, 200));
    gradeAndCheck();

    upload(order.subList(160, 185));
    gradeAndCheck();
    doubts += undecided().size();
    decideAll();

    room.list(list);
    assertThat(room.refusal().lines().filter(line -> line.contains(": the points")))
        .hasSameSizeAs(entered.keySet());
    room.list(room.text("gradebook.csv"));
    room.download.putAll(onTime);
    assertThat(gradeAndCheck()).doesNotContain("");
    assertThat(room.doubts()).isEqualTo(entered.size());
    System.out.println(layout + ": " + doubts + " doubts");
    assertThat(doubts).isLessThanOrEqualTo(layout == Layout.FOLDER ? SIZE : 2);
  }

  @Test
  void sharedFolderRaisesFewDoubts() throws Exception {
    // The count depends on how many names resemble an absent student's, so the class is fixed.
    enroll(Layout.FOLDER, 16);
    List<Person> order = new ArrayList<>(people);
    Collections.shuffle(order, random);
    for (int i = 0; i < SIZE; i++) {
      Person person = order.get(i);
      StringBuilder number = new StringBuilder(person.number());
      while (i < 8 && number.toString().equals(person.number())) {
        number.setCharAt(1 + random.nextInt(4), (char) ('0' + random.nextInt(10)));
      }
      room.download.put("Lab 4 - %s (%d).pdf".formatted(person.name(), i), new byte[1]);
      if (i < SIZE - 12) {
        earned.put(person, 3 + random.nextInt(11));
        room.upload(person.in(layout.path), number.toString(), person.name(), earned.get(person));
      }
    }
    gradeAndCheck();
    System.out.println("A shared folder has " + room.doubts() + " doubts");
    assertThat(room.doubts()).isBetween(8, 20);
    decideAll();
    assertThat(gradeAndCheck()).doesNotContain("");
    assertThat(room.doubts()).isZero();
  }

  /** Draws the class, and returns its list. */
  private String enroll(Layout drawn, long seed) throws Exception {
    layout = drawn;
    random = new Random(seed * Layout.values().length + layout.ordinal());
    drawPeople();
    StringBuilder list = new StringBuilder(layout.headings);
    people.forEach(each -> list.append("|").append(each.in(layout.row)));
    room = new Classroom(directory, list.toString());
    return list.toString();
  }

  /** Returns the students whose uploads are doubts. */
  private List<Person> undecided() {
    return people.stream().filter(each -> room.err.contains("  " + each.in(layout.path))).toList();
  }

  /** Many names are part of another, and two are equal. */
  private void drawPeople() {
    while (people.size() < SIZE - 1) {
      String middle = List.of("", "", " K", " " + pick(FAMILY)).get(random.nextInt(4));
      Person person = new Person(people.size(), pick(GIVEN) + middle, pick(FAMILY));
      if (people.stream().noneMatch(each -> letters(each).equals(letters(person)))) {
        people.add(person);
      }
    }
    people.add(new Person(people.size(), people.getLast().given, people.getLast().family));
  }

  private static String letters(Person person) {
    return Names.sorted(person.name());
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Map<String, byte[]> upload(List<Person> group) throws Exception {
    StringBuilder metadata = new StringBuilder();
    for (Person person : group) {
      String name =
          switch (random.nextInt(12)) {
            case 0 -> person.given;
            case 1 -> person.given.charAt(0) + ". " + person.family;
            case 2 -> person.name() + "h";
            case 3 -> person.family + ", " + person.given;
            default -> person.name();
          };
      // The worst typo is the number of a classmate whom the name fits too. An account that uploads
      // it may have been lent, so that is a doubt by design; see MatchingTest.
      List<Person> similar =
          people.stream()
              .filter(each -> each.family.equals(person.family))
              .filter(each ->
                  layout == Layout.FOLDER
                      || each.equals(person)
                      || !(Names.confirms(each.name(), name)
                          || Names.confirms(each.name(), person.name())))
              .toList();
      String number =
          switch (random.nextInt(12)) {
            case 0 -> person.number() + "0";
            case 1 -> pick(similar).number();
            case 2 -> "NUMBER";
            default -> person.number();
          };
      if (layout == Layout.FOLDER
          && people.stream()
              .noneMatch(
                  each -> each.number().equals(number) || Names.confirms(each.name(), name))) {
        strangers.add(person);
      }
      earned.put(person, 3 + random.nextInt(11));
      room.upload(person.in(layout.path), number, name, earned.get(person));
      metadata.append(
          person.in(
              "submission_%3$d:\n  :submitters:\n  - :name: %1$s %2$s\n    :email: u%3$d@example.org\n"));
    }
    if (layout == Layout.GRADESCOPE) {
      room.download.put(Gradescope.METADATA, metadata.toString().getBytes(UTF_8));
    }
    return new TreeMap<>(room.download);
  }

  private void decideAll() throws Exception {
    List<List<String>> lines = room.table("decisions.csv").rows();
    for (Person person : people) {
      for (List<String> line : lines) {
        if (line.get(5).startsWith(person.in(layout.path)) && line.get(6).startsWith("open")) {
          boolean isLikeliest = line.getFirst().startsWith(person.number());
          room.decide(line.getLast(), "decision", isLikeliest ? "yes" : person.number());
        }
      }
    }
  }

  private void enterPoints(List<Person> punctual, List<Person> absent) throws Exception {
    String heading =
        room.table("gradebook.csv").rows().getFirst().stream()
            .filter(each -> each.contains("Raft lab"))
            .findFirst()
            .orElseThrow();
    for (int i = 0; i < absent.size(); i++) {
      for (Person person : List.of(punctual.get(i), absent.get(i))) {
        entered.put(person, 20 + i);
        room.type("gradebook.csv", person.number(), heading, entered.get(person).toString());
      }
    }
    for (Person person : punctual.subList(10, 40)) {
      String line = "," + person.in(layout.path);
      boolean overrides = random.nextBoolean();
      int points = 1 + random.nextInt(2);
      (overrides ? overridden : extra).put(person, points);
      room.decide(line, overrides ? "points" : "extra points", Integer.toString(points));
      comments.put(person, "Seen; \"très bien\" " + person.index + ".");
      room.decide(line, "comment", comments.get(person));
    }
  }

  /** Checks the gradebook, the table and the import file against what each student has earned. */
  private List<String> gradeAndCheck() throws Exception {
    List<String> points = List.of(room.grade("--json").split("/", -1));
    JsonNode table = JsonMapper.shared().readTree(room.out);
    assertThat(table.size()).isEqualTo(SIZE);
    List<Person> undecided = undecided();
    boolean withholdsZeros = !strangers.containsAll(undecided);
    List<String> feedback = room.column("gradebook.csv", "Raft lab feedback");
    for (Person person : people) {
      boolean isCredited = earned.containsKey(person) && !undecided.contains(person);
      int computed =
          isCredited
              ? overridden.getOrDefault(person, earned.get(person)) + extra.getOrDefault(person, 0)
              : 0;
      int expected = entered.getOrDefault(person, computed);
      JsonNode row = table.get(person.index);
      String cell = points.get(person.index);
      String path = person.in(layout.path);
      boolean isOpen = !entered.containsKey(person) && !isCredited && withholdsZeros;
      assertThat(feedback.get(person.index))
          .contains(isCredited ? comments.getOrDefault(person, "") : "");
      assertThat(cell).as("%s", person).isEqualTo(isOpen ? "" : Integer.toString(expected));
      assertThat(row.path("srn").asString()).isEqualTo(person.number());
      assertThat(row.path("upload").asString()).isIn("", path);
      assertThat(row.path("points").toString()).isEqualTo(isOpen ? "null" : cell);
    }
    assertThat(room.column("import.csv", ".*Raft lab.*"))
        .isEqualTo(points.stream().filter(cell -> !cell.isEmpty()).toList());
    assertThat(room.column("decisions.csv", "comment"))
        .filteredOn(each -> !each.isEmpty())
        .containsExactlyInAnyOrderElementsOf(comments.values());
    assertThat(Files.readString(room.reports.resolve("class.html")).split("<td class=\"name\"", -1))
        .hasSize(SIZE + 1);
    return points;
  }
}
