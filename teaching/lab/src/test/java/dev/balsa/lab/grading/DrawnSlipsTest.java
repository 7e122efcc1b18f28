package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.grading.DrawnCourseTest.Layout;
import dev.balsa.lab.grading.DrawnCourseTest.Person;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Grades a drawn class twice, with the downloads in different orders and with different slips of
 * the lecturer. Whenever no doubt remains, each student must have the points of a simple model.
 */
@FaultsTest
@CampaignPart("models")
class DrawnSlipsTest {
  private static final int SIZE = 12;
  private static final int DOWNLOADS = 3;
  private static final int STEPS = 12;
  private static final String PROFILE = "points-quiz = 10";
  private static final List<String> GIVEN = List.of("Asha", "Asha K", "Tom", "Zoë");
  private static final List<String> FAMILY = List.of("Rao", "Berg", "O'Neil", "Li");

  /**
   * An archive, and what the lecturer knows about it.
   *
   * @param owners none if it is from another class
   * @param original the work whose run it copies, or null
   */
  private record Work(
      String path, List<Person> owners, int points, int download, @Nullable Work original) {}

  private enum Step {
    DOWNLOAD,
    DECIDE,
    ADJUST,
    IMPORT,
    ENTER_ON_PLATFORM,
    EDIT_GRADEBOOK,
    WRONG_LIST,
    OLDER_EXPORT,
    OTHER_POINTS,
    OTHER_VALUES,
    NO_PROFILE
  }

  @TempDir private Path directory;
  private final List<Person> people = new ArrayList<>();
  private final List<Work> works = new ArrayList<>();
  private final List<Map<String, byte[]>> downloads = new ArrayList<>();
  private Random random;
  private Layout layout;
  private Person punctual;

  static LongStream seeds() {
    // The seed selects the layout. These are a shared folder, Moodle and Canvas.
    return Seeds.take(Effort.choose(3, 3, 60), 18, 19, 20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void slipsAndOrderChangeNoFinalGradeAndLoseNoEntry(long seed) throws Exception {
    random = new Random(seed);
    layout = Layout.values()[Math.floorMod(seed, Layout.values().length)];
    drawClass();
    assertThat(new Lecturer().gradeTheCourse()).isEqualTo(new Lecturer().gradeTheCourse());
  }

  private void drawClass() throws Exception {
    List<Integer> names =
        new ArrayList<>(random.ints(0, 16).distinct().limit(SIZE).boxed().toList());
    names.forEach(
        name -> people.add(new Person(people.size(), GIVEN.get(name / 4), FAMILY.get(name % 4))));
    StringBuilder accounts = new StringBuilder();
    people.forEach(
        each -> accounts.append(each.in("submission_%3$d:\n  :submitters:\n  - :sid: S1%3$03d\n")));
    for (int i = 0; i < DOWNLOADS; i++) {
      downloads.add(new HashMap<>(Map.of("notes.txt", new byte[1])));
      if (layout == Layout.GRADESCOPE) {
        downloads.getLast().put(Gradescope.METADATA, accounts.toString().getBytes(UTF_8));
      }
    }
    Classroom students = new Classroom(directory, "");
    List<Person> left = new ArrayList<>(people);
    Collections.shuffle(left, random);
    // This upload shows which column of a list has the numbers.
    punctual = left.removeLast();
    handIn(students, punctual, punctual.number(), List.of(punctual));
    Person stranger = new Person(77, "Omar", "Said");
    handIn(students, stranger, stranger.number(), List.of());

    Person author = left.removeLast();
    Work original = handIn(students, author, author.number(), List.of(author));
    Person copier = left.removeLast();
    Person named = layout == Layout.FOLDER || random.nextBoolean() ? copier : author;
    students.uploadCopy(copier.in(layout.path), named.number(), named.name(), 5);
    collect(students, copier.in(layout.path), List.of(copier), 5, original);

    if (layout == Layout.MOODLE || layout == Layout.CANVAS) {
      List<Person> pair = List.of(left.removeLast(), left.removeLast());
      String path = new Person(pair.getFirst().index(), "Group", "One").in(layout.path);
      students.upload(path, pair.getFirst().number(), pair.getFirst().name(), 11);
      collect(students, path, pair, 11, null);
    }
    Person typist = left.removeLast();
    handIn(students, typist, pick(people).number(), List.of(typist));
    for (Person person : left) {
      if (random.nextInt(4) > 0) {
        handIn(students, person, person.number() + pick(List.of("", "", "0")), List.of(person));
      }
      pick(downloads).put(person.in(layout.path).replace(".zip", ".pdf"), new byte[1]);
    }
  }

  private Work handIn(Classroom students, Person person, String number, List<Person> owners)
      throws Exception {
    int points = 3 + random.nextInt(11);
    students.upload(person.in(layout.path), number, person.name(), points);
    return collect(students, person.in(layout.path), owners, points, null);
  }

  private Work collect(
      Classroom students, String path, List<Person> owners, int points, @Nullable Work original) {
    works.add(new Work(path, owners, points, random.nextInt(DOWNLOADS), original));
    downloads.get(works.getLast().download).put(path, students.download.get(path));
    return works.getLast();
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** One history of the course, and what its gradebook must have. */
  private final class Lecturer {
    private final Classroom room = new Classroom(directory, "");
    private final List<Integer> graded = new ArrayList<>();
    private final Map<Person, String> platform = new HashMap<>();
    private final Map<Person, String> entered = new HashMap<>();
    private final Map<Person, Integer> extra = new HashMap<>();
    private final List<String> exports = new ArrayList<>();
    private final Map<String, String> seen = new HashMap<>();

    Lecturer() throws Exception {}

    List<String> gradeTheCourse() throws Exception {
      // Both histories end with this entry and the same adjustment.
      entered.put(people.get(0), "20");
      room.list(export(people));
      download(works.getFirst().download);
      grade();
      for (int i = 0; i < STEPS; i++) {
        take(pick(List.of(Step.values())));
      }
      for (int download = 0; download < DOWNLOADS; download++) {
        if (!graded.contains(download)) {
          download(download);
        }
      }
      take(Step.ADJUST);
      take(Step.ENTER_ON_PLATFORM);
      for (int round = 0; room.doubts() > 0; round++) {
        assertThat(round).as("an upload, its run and its cell: %s", room.err).isLessThan(3);
        decide(room.open());
        grade();
      }
      return List.copyOf(points().values());
    }

    private void take(Step step) throws Exception {
      room.profile = PROFILE;
      room.list(export(people));
      switch (step) {
        case DOWNLOAD -> download(random.nextInt(DOWNLOADS));
        case DECIDE -> decide(room.open().stream().filter(_ -> random.nextBoolean()).toList());
        case ADJUST -> {
          if (extra.put(people.get(1), 2) == null) {
            Path file = room.reports.resolve("decisions.csv");
            String line = people.get(1).number() + ",,,2,Seen\r\n";
            Files.writeString(
                file,
                Files.readString(file)
                    + line.replace(',', room.table("decisions.csv").separator()));
          }
        }
        case IMPORT -> {
          Map<String, String> points = points();
          people.stream()
              .filter(each -> !points.get(each.number()).isEmpty())
              .forEach(each -> platform.put(each, points.get(each.number())));
        }
        case ENTER_ON_PLATFORM -> platform.putAll(entered);
        case EDIT_GRADEBOOK -> {
          Person person = pick(people);
          String heading = layout.headings.replaceFirst(".*?([^,;]*Raft lab[^,;]*).*", "$1");
          room.type("gradebook.csv", person.number() + ",", heading, "30");
          assertThat(room.refusal()).contains(person.number(), "the points '30'");
          Files.delete(room.reports.resolve("gradebook.csv"));
        }
        case WRONG_LIST -> {
          List<Person> others =
              new ArrayList<>(
                  people.stream()
                      .filter(each -> each.equals(punctual) || random.nextBoolean())
                      .toList());
          others.add(new Person(88, "Lena", "Berg"));
          slip(export(others), PROFILE);
        }
        case OLDER_EXPORT -> slip(pick(exports), PROFILE);
        case OTHER_POINTS -> slip(export(people), "points-quiz = 20");
        case OTHER_VALUES -> {
          room.profile += "\nvariable = lunch";
          assertThat(room.refusal()).contains("all downloads");
        }
        case NO_PROFILE -> {
          room.profile = "";
          assertThat(room.refusal()).contains("--course");
        }
      }
      room.profile = PROFILE;
      room.list(export(people));
      grade();
    }

    private String export(List<Person> listed) {
      StringBuilder list = new StringBuilder(layout.headings);
      for (Person each : listed) {
        String row = each.in(layout.row);
        String cell = platform.getOrDefault(each, "");
        list.append("|").append(cell.isEmpty() ? row : row.replaceFirst("-?(,#)?$", cell + "$1"));
      }
      exports.add(list.toString());
      return list.toString();
    }

    private void download(int download) {
      graded.add(download);
      room.download.putAll(downloads.get(download));
    }

    /** Runs a wrong command, which may also be the first to grade a download. */
    private void slip(String list, String profile) throws Exception {
      room.list(list);
      room.profile = profile;
      if (random.nextBoolean()) {
        download(random.nextInt(DOWNLOADS));
      }
      runTwice();
    }

    private void grade() throws Exception {
      runTwice();
      Map<String, String> points = points();
      for (Person person : people) {
        if (room.doubts() == 0 || isEntered(person)) {
          assertThat(points.get(person.number()))
              .as("%s: %s", person, room.err)
              .isEqualTo(expected(person));
        }
      }
      assertThat(Collections.frequency(room.column("decisions.csv", "comment"), "Seen"))
          .isEqualTo(extra.size());
    }

    /** Checks that a run lists each change, and that repeating it changes nothing. */
    private void runTwice() throws Exception {
      assertThat(room.run()).as("%s", room.err).isZero();
      boolean isFirst = seen.isEmpty();
      points()
          .forEach((number, now) -> {
            String before = seen.getOrDefault(number, "");
            seen.put(number, now);
            assertThat(room.changes())
                .as("%s had '%s' and has '%s'", number, before, now)
                .filteredOn(change -> change.startsWith(number + ":"))
                .hasSize(isFirst || before.equals(now) ? 0 : 1);
          });
      Map<Path, String> files = room.files();
      assertThat(room.run()).as("%s", room.err).isZero();
      assertThat(room.changes()).isEmpty();
      assertThat(room.files().entrySet())
          .filteredOn(file -> !files.entrySet().contains(file))
          .isEmpty();
      room.download.clear();
    }

    private Map<String, String> points() throws Exception {
      List<String> numbers =
          room.column("gradebook.csv", "SRN|ID number|SIS User ID|Student ID|OrgDefinedId|SID");
      List<String> cells = room.column("gradebook.csv", "(Assignment: )?Raft lab(?! feedback).*");
      Map<String, String> points = new LinkedHashMap<>();
      for (int i = 0; i < numbers.size(); i++) {
        points.put(numbers.get(i).replace("#", ""), cells.get(i));
      }
      return points;
    }

    private boolean isEntered(Person person) {
      return entered.containsKey(person) && entered.get(person).equals(platform.get(person));
    }

    private String expected(Person person) {
      int points = extra.getOrDefault(person, 0);
      for (Work work : works) {
        if (work.owners.contains(person) && graded.contains(work.download)) {
          boolean isCopy = work.original != null && graded.contains(work.original.download);
          points += work.points - (isCopy ? 3 : 0);
        }
      }
      return isEntered(person) ? entered.get(person) : Integer.toString(points);
    }

    /** Answers truthfully, and with "yes" wherever that is right. */
    private void decide(List<List<String>> lines) throws Exception {
      for (List<String> line : lines) {
        Work work =
            works.stream().filter(each -> line.get(5).startsWith(each.path)).findAny().orElse(null);
        String answer;
        if (work == null) {
          answer = line.get(6).contains("the gradebook has 20") ? "no" : "yes";
        } else if (line.get(6).contains(Roster.SAME_RUN)) {
          answer = work.original == null ? "yes" : "no";
        } else {
          answer = String.join(" + ", work.owners.stream().map(Person::number).toList());
          answer = answer.isEmpty() ? "no" : line.getFirst().startsWith(answer) ? "yes" : answer;
        }
        room.decide(line.getLast(), "decision", answer);
      }
    }
  }
}
