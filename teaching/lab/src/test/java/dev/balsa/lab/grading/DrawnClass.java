package dev.balsa.lab.grading;

import static dev.balsa.lab.grading.Submissions.under;
import static dev.balsa.lab.grading.Submissions.with;
import static dev.balsa.lab.grading.Submissions.zip;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.LabFixtures;
import dev.balsa.lab.submission.Student;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A class whose students follow the lab sheet, and of which some hand in their work oddly. */
final class DrawnClass {
  /** Its values differ from those that the students' nodes wrote. */
  static final String PROFILE =
      """
      variable = color
      archive = raft-{id}
      points-2a = 2
      points-2b = 3
      points-2c = 5
      points-quiz = 5
      """;

  private static final List<String> FIRST_NAMES = List.of("Asha", "José", "आशा", "Zoë", "芳");
  private static final byte[] JUNK = "junk".getBytes(UTF_8);

  enum Platform {
    FOLDER("%3$s"),
    MOODLE("%s_%d_assignsubmission_file_/%s"),
    CANVAS("%s_%d_%4$d_%3$s"),
    BRIGHTSPACE("%2$d-77 - %1$s - Jan 5, 2026 1000 AM/%3$s");

    private final String path;

    Platform(String path) {
      this.path = path;
    }
  }

  private enum Oddity {
    NONE,
    ABSENT,
    PDF_ONLY,
    PDF_WITH_OWN_NAME,
    DAMAGED,
    PLACEHOLDER_NUMBER,
    ANOTHER_PLACEHOLDER_NUMBER,
    CLASSMATES_NUMBER,
    SCREENSHOTS_LATER,
    ZIPPED_DIRECTORY,
    UNPACKED_DIRECTORY,
    WRAPPED_WITH_SCREENSHOTS,
    SECOND_ATTEMPT,
    SIMILAR_NAMES,
    OTHER_ENCODINGS
  }

  final List<Student> students = new ArrayList<>();
  final List<Double> points = new ArrayList<>();
  final Map<String, byte[]> download = new TreeMap<>();
  private final List<Oddity> oddities = new ArrayList<>();
  private final Path scratch;
  private final Platform platform;

  /** Draws a class in which {@code odd} students take turns with the oddities. */
  DrawnClass(Path scratch, Platform platform, int size, int odd, long seed) throws Exception {
    this.scratch = scratch;
    this.platform = platform;
    Random random = new Random(seed);
    for (int i = 0; i < size; i++) {
      oddities.add(i < odd ? Oddity.values()[1 + i % (Oddity.values().length - 1)] : Oddity.NONE);
      String first = FIRST_NAMES.get(random.nextInt(FIRST_NAMES.size()));
      String last =
          "Ra" + (char) ('a' + i % 26) + (char) ('a' + i / 26 % 26) + (char) ('a' + i / 676);
      students.add(new Student("S" + (1_000 + i), first + " " + last, "A"));
    }
    Collections.shuffle(oddities, random);
    for (int i = 0; i < size; i++) {
      int right = random.nextInt(11);
      points.add(handIn(i, oddities.get(i), right) ? 10 + right / 2.0 : 0);
    }
  }

  private void upload(int index, String file, byte[] content) {
    String name = students.get(index).name();
    String account = platform == Platform.CANVAS ? name.replace(" ", "") : name;
    download.put(platform.path.formatted(account, index, file, download.size() + 1), content);
  }

  /** Returns whether the student's work deserves points. */
  private boolean handIn(int index, Oddity oddity, int right) throws Exception {
    Student real = students.get(index);
    String number =
        switch (oddity) {
          case PLACEHOLDER_NUMBER, ANOTHER_PLACEHOLDER_NUMBER -> "NUMBER";
          case CLASSMATES_NUMBER -> students.get(oddities.indexOf(Oddity.NONE)).srn();
          default -> real.srn();
        };
    Student typed = new Student(number, real.name(), "A");
    String stem = Course.DEFAULT.archive(typed);
    String quiz = LabFixtures.quiz(right);
    String answers = "1. The heartbeats stopped, says " + real.name() + ".\n2) Two of three.\n";
    Map<String, byte[]> run = Submissions.run(scratch, typed, index);
    Map<String, byte[]> files = with(with(run, "quiz.json", quiz), "answers.txt", answers);
    byte[] screenshots = zip(Map.of("1.png", JUNK), Submissions.NOON_MILLIS + 90_000, UTF_8);
    switch (oddity) {
      case ABSENT -> {}
      case PDF_ONLY -> upload(index, stem + ".pdf", JUNK);
      case PDF_WITH_OWN_NAME -> upload(index, "Lab 4 - " + real.name() + ".pdf", JUNK);
      case DAMAGED -> upload(index, stem + ".zip", JUNK);
      case SCREENSHOTS_LATER -> {
        upload(index, stem + ".zip", zip(files));
        upload(index, "screenshots (" + index + ").zip", screenshots);
      }
      case ZIPPED_DIRECTORY, UNPACKED_DIRECTORY -> {
        Map<String, byte[]> directory = under("my-lab/", run);
        directory.put("my-lab/" + stem + ".zip", zip(files));
        if (oddity == Oddity.ZIPPED_DIRECTORY || platform == Platform.CANVAS) {
          upload(index, "my-lab" + index + ".zip", zip(directory));
        } else {
          directory.forEach((path, content) -> upload(index, index + "/" + path, content));
        }
      }
      case WRAPPED_WITH_SCREENSHOTS ->
          upload(index, index + ".zip", zip(Map.of("z.zip", zip(files), "a.zip", screenshots)));
      case SECOND_ATTEMPT -> {
        upload(index, stem + ".zip", zip(run));
        upload(index, stem + " (1).zip", zip(files));
      }
      case SIMILAR_NAMES ->
          upload(
              index,
              stem + ".zip",
              zip(with(with(run, "quiz (1).json", quiz), "Answers.txt.txt", answers)));
      case OTHER_ENCODINGS -> {
        files.put("quiz.json", quiz.getBytes(UTF_16));
        files.put("answers.txt", "1. José’s node".getBytes(Charset.forName("windows-1252")));
        upload(index, stem + ".zip", zip(files));
      }
      default -> upload(index, stem + ".zip", zip(files));
    }
    return !List.of(Oddity.ABSENT, Oddity.PDF_ONLY, Oddity.PDF_WITH_OWN_NAME, Oddity.DAMAGED)
        .contains(oddity);
  }

  String classList() {
    StringBuilder list = new StringBuilder("First name,Last name,ID number\n");
    students.forEach(each -> list.append(each.name().replace(' ', ',') + "," + each.srn() + "\n"));
    return list.toString();
  }
}
