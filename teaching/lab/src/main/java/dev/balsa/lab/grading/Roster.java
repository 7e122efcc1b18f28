package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Student;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Selects each student's newest upload, and finds copies. Without a class list, the student number
 * in an archive is only a claim, so two uploads are one student's only if they also have the same
 * account or, if one has no account, the same name, or the same run and a similar name.
 */
final class Roster {
  /** Begins the fault of a run that another student also submitted. */
  static final String SAME_RUN = "the same run was submitted by ";

  private static final Pattern RECEIPT = Pattern.compile(".*_attempt_[\\d-]+\\.txt");
  private static final int NAMESAKES_SHOWN_MAX = 10;

  /** One student's uploads. The first determines who the student is. */
  private static final class Owner {
    final Student student;
    final List<String> name;
    final Uploader account;
    final List<Graded> uploads = new ArrayList<>();

    Owner(Student student, Uploader account) {
      this.student = student;
      this.name = Names.words(student.name());
      this.account = account;
    }

    String label() {
      return account.equals(Uploader.NONE) ? student.name() : account.name();
    }
  }

  private final Course course;
  private final List<Owner> owners = new ArrayList<>();
  private final Map<String, List<Owner>> byNumber = new HashMap<>();
  private final Map<String, List<Owner>> byAccount = new HashMap<>();
  private final Map<Long, Set<Owner>> byStartId = new HashMap<>();

  private Roster(Course course) {
    this.course = course;
  }

  /** Returns each student's newest upload, whose notes name the student's other files. */
  static List<Graded> newest(List<Graded> uploads, Course course) {
    Roster roster = new Roster(course);
    // The uploads that say most about their student come first, so that the others can join them.
    uploads.stream()
        .sorted(
            Comparator.comparing((Graded each) -> !each.isReadable())
                .thenComparing(each -> each.upload().uploader().equals(Uploader.NONE))
                .thenComparing(each -> student(each, course).equals(Student.NONE)))
        .forEachOrdered(roster::add);
    return roster.owners.stream().map(roster::withConflicts).toList();
  }

  private static String number(Student student) {
    return student.srn().toUpperCase(Locale.ROOT);
  }

  private static Student student(Graded graded, Course course) {
    if (graded.isReadable()) {
      return graded.result().student();
    }
    // If archives are named after the number alone, "index.html" must not become a student.
    Student named = course.studentIn(graded.upload().fileName());
    return named.name().isEmpty() && !named.srn().matches(".*\\d.*") ? Student.NONE : named;
  }

  private void add(Graded graded) {
    Student student = student(graded, course);
    Uploader account = graded.upload().uploader();
    Owner owner = find(graded, student).orElseGet(() -> new Owner(student, account));
    if (owner.uploads.isEmpty()) {
      owners.add(owner);
      if (!student.equals(Student.NONE)) {
        byNumber.computeIfAbsent(number(student), _ -> new ArrayList<>()).add(owner);
      }
      byAccount.computeIfAbsent(account.key(), _ -> new ArrayList<>()).add(owner);
    }
    owner.uploads.add(graded);
    graded
        .startIds()
        .forEach(id -> byStartId.computeIfAbsent(id, _ -> new LinkedHashSet<>()).add(owner));
  }

  private Optional<Owner> find(Graded graded, Student student) {
    String number = number(student);
    String account = graded.upload().uploader().key();
    if (!account.isEmpty()) {
      List<Owner> own = byAccount.getOrDefault(account, List.of());
      return own.stream()
          .filter(owner -> number(owner.student).equals(number))
          .findFirst()
          .or(() -> own.stream().filter(_ -> !graded.isReadable()).findFirst());
    }
    List<String> name = Names.words(student.name());
    return graded.startIds().stream()
        .flatMap(id -> byStartId.getOrDefault(id, Set.of()).stream())
        .filter(owner -> number(owner.student).equals(number) && mayBeRenamed(owner, student))
        .findFirst()
        .or(() ->
            byNumber.getOrDefault(number, List.of()).stream()
                // A file's name may have only a part of the student's.
                .filter(owner -> owner.name.containsAll(name))
                .filter(owner -> !graded.isReadable() || name.containsAll(owner.name))
                .findFirst()
                .filter(
                    _ -> !Student.isPlaceholder(number) || !Student.isPlaceholder(student.name())));
  }

  /** Returns whether a student may have corrected the name, rather than copied another's run. */
  private static boolean mayBeRenamed(Owner owner, Student student) {
    List<String> name = Names.words(student.name());
    return owner.name.isEmpty()
        || name.isEmpty()
        || !Collections.disjoint(owner.name, name)
        || Student.isPlaceholder(owner.student.name())
        || Student.isPlaceholder(student.name());
  }

  /** Returns whether an upload is the student's archive, even if damaged, and not an attachment. */
  private static boolean isAttempt(Graded graded, Student student, Course course) {
    return graded.isReadable()
        || (graded.upload().isArchive()
            && !graded.isOtherFile()
            && number(student(graded, course)).equals(number(student)));
  }

  /** Returns the newest of a student's uploads, whose notes name the others. */
  static Graded select(List<Graded> uploads, Student student, Course course) {
    List<Graded> attempts =
        uploads.stream().filter(each -> isAttempt(each, student, course)).toList();
    Graded newest =
        (attempts.isEmpty() ? uploads : attempts)
            .stream().reduce((a, b) -> b.isNewerThan(a) ? b : a).orElseThrow();
    Result result = newest.result();
    String fileName = newest.upload().fileName();
    if (!newest.isReadable()) {
      result = result.withStudent(student);
    } else if (newest.upload().isArchive()
        && !fileName.contains(result.student().srnInFileNames())) {
      result = result.withNote("the file name " + fileName + " lacks the student's number");
    }
    if (attempts.size() > 1) {
      result = result.withNote("newest of " + attempts.size() + " uploads");
    }
    Graded passing =
        attempts.stream().filter(each -> each.result().passed()).findAny().orElse(null);
    if (!result.passed() && passing != null) {
      result = result.withNote("an earlier upload passes: " + passing.upload().path());
    }
    List<String> skipped =
        uploads.stream()
            .map(each -> each.upload().path())
            .filter(
                path -> !path.equals(newest.upload().path()) && !RECEIPT.matcher(path).matches())
            .toList();
    return newest.with(result.withSkipped(skipped));
  }

  private Graded withConflicts(Owner owner) {
    Graded selected = select(owner.uploads, owner.student, course);
    Graded graded =
        !owner.uploads.getFirst().isReadable() && !owner.student.equals(Student.NONE)
            ? selected.withNote("student identified by the file name")
            : selected;
    List<Owner> namesakes = byNumber.getOrDefault(number(owner.student), List.of());
    String names =
        namesakes.stream()
            .limit(NAMESAKES_SHOWN_MAX)
            .map(Owner::label)
            .collect(Collectors.joining(" and "));
    Graded noted =
        namesakes.size() > 1 ? graded.withNote("this number was submitted by " + names) : graded;
    return graded.startIds().stream()
        .flatMap(startId -> byStartId.getOrDefault(startId, Set.of()).stream())
        .filter(other -> !other.equals(owner))
        .findFirst()
        .map(other ->
            namesakes.contains(other) || other.student.srn().isEmpty()
                ? other.label()
                : number(other.student))
        .map(other -> noted.with(noted.result().withFault(SAME_RUN + other)))
        .orElse(noted);
  }
}
