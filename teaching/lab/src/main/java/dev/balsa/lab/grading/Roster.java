package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Student;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Assigns graded uploads to students and selects each student's newest one. */
final class Roster {
  /** Begins the fault of a run that another student also submitted. */
  static final String SAME_RUN = "the same run was submitted by ";

  /*
   * The student number in an archive is only a claim. Uploads are therefore grouped by number and
   * account together, so that no upload can replace one from another account.
   */
  private record Owner(String number, String account) {}

  private final Course course;
  private final Map<String, Set<String>> numbersByAccount = new HashMap<>();
  private final Map<String, Set<String>> accountsByNumber = new HashMap<>();
  private final Map<Long, Set<String>> numbersByStartId = new HashMap<>();

  private Roster(Course course) {
    this.course = course;
  }

  /** Returns each student's newest upload with its notes, sorted by section and student number. */
  static List<Graded> newest(List<Graded> uploads, Course course) {
    Roster roster = new Roster(course);
    uploads.forEach(roster::index);
    Map<Owner, List<Graded>> byOwner = new LinkedHashMap<>();
    for (Graded each : uploads) {
      byOwner.computeIfAbsent(roster.owner(each), _ -> new ArrayList<>()).add(each);
    }
    return byOwner.values().stream()
        .map(roster::select)
        .sorted(
            Comparator.comparing((Graded each) -> each.result().student().srn().isEmpty())
                .thenComparing(each -> each.result().student().section())
                .thenComparing(each -> each.result().student().srn()))
        .toList();
  }

  private static String number(Student student) {
    return student.srn().toUpperCase(Locale.ROOT);
  }

  private void index(Graded graded) {
    String number = number(graded.result().student());
    String account = graded.upload().uploader().name();
    if (!number.isEmpty() && !account.isEmpty()) {
      numbersByAccount
          .computeIfAbsent(graded.upload().uploader().key(), _ -> new TreeSet<>())
          .add(number);
      accountsByNumber.computeIfAbsent(number, _ -> new TreeSet<>()).add(account);
    }
    for (long startId : graded.startIds()) {
      numbersByStartId.computeIfAbsent(startId, _ -> new TreeSet<>()).add(number);
    }
  }

  private Student student(Graded graded) {
    return graded.isReadable()
        ? graded.result().student()
        : course.studentIn(graded.upload().fileName());
  }

  private Owner owner(Graded graded) {
    String number = number(student(graded));
    String account = graded.upload().uploader().name();
    String key = graded.upload().uploader().key();
    if (number.isEmpty()) {
      number = only(numbersByAccount.getOrDefault(key, Set.of()));
    } else if (account.isEmpty()) {
      account = only(accountsByNumber.getOrDefault(number, Set.of()));
    }
    return number.isEmpty()
        ? new Owner("", key.isEmpty() ? graded.upload().path() : key)
        : new Owner(number, account);
  }

  private static String only(Set<String> values) {
    return values.size() == 1 ? values.iterator().next() : "";
  }

  private Graded select(List<Graded> uploads) {
    Graded newest = uploads.stream().reduce((a, b) -> b.isNewerThan(a) ? b : a).orElseThrow();
    Result result = newest.result();
    Graded graded = uploads.stream().filter(Graded::isReadable).findFirst().orElse(newest);
    String fileName = newest.upload().fileName();
    if (!newest.isReadable()) {
      result = result.withStudent(student(graded));
      if (!graded.isReadable() && !result.student().equals(Student.NONE)) {
        result = result.withNote("student identified by the file name");
      }
    } else if (ZipListing.isZip(fileName)
        && !fileName.contains(result.student().srnInFileNames())) {
      result = result.withNote("the file name " + fileName + " lacks the student's number");
    }
    if (uploads.size() > 1) {
      result = result.withNote("newest of " + uploads.size() + " uploads");
    }
    Graded passing = uploads.stream().filter(each -> each.result().passed()).findAny().orElse(null);
    if (!result.passed() && passing != null) {
      result = result.withNote("an earlier upload passes: " + passing.upload().path());
    }
    result = withConflicts(newest, result);
    return new Graded(
        newest.upload(), result, newest.startIds(), newest.packedMillis(), newest.files());
  }

  private Result withConflicts(Graded graded, Result result) {
    String number = number(result.student());
    Set<String> accounts = accountsByNumber.getOrDefault(number, Set.of());
    Result noted =
        accounts.size() > 1
            ? result.withNote("this number was submitted by " + String.join(" and ", accounts))
            : result;
    return graded.startIds().stream()
        .flatMap(startId -> numbersByStartId.getOrDefault(startId, Set.of()).stream())
        .filter(other -> !other.equals(number))
        .findFirst()
        .map(other -> noted.withFault(SAME_RUN + other))
        .orElse(noted);
  }
}
