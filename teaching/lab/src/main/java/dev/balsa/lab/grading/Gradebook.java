package dev.balsa.lab.grading;

import static dev.balsa.lab.grading.ClassList.NONE;

import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Student;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Matches the students' uploads with a class list, and adds their points to it. */
final class Gradebook {
  private static final String ABSENT = "nothing was handed in";
  private static final String CONTESTED = "several uploads match this student; none was chosen";
  private static final int NAME_WORDS_MAX = 5;

  private final Course course;
  private final ClassList list;
  private final Map<Integer, Graded> byRow = new TreeMap<>();
  private final List<Graded> unmatched;

  /**
   * Matches each row with at most one upload.
   *
   * @param newest one upload for each student
   * @throws IllegalArgumentException if the list is ambiguous
   */
  Gradebook(CsvTable table, List<Graded> newest, Course course) {
    this.course = course;
    List<Student> submitted =
        newest.stream().filter(Graded::isReadable).map(each -> each.result().student()).toList();
    this.list = new ClassList(table, submitted, course.idLabel());
    this.unmatched = new ArrayList<>(newest);
    // Submissions come before other files, and strong evidence before weak: a number may be
    // mistyped, a name may be another student's too, and an account may upload another's archive.
    for (boolean isSubmission : List.of(true, false)) {
      Predicate<Graded> kind = each -> (each.files() != null) == isSubmission;
      match(kind, each -> byNumber(each) == byAccount(each) ? byNumber(each) : NONE);
      match(kind, each -> list.mentions(byNumber(each), name(each)) ? byNumber(each) : NONE);
      match(kind, this::byAccount);
      match(kind, each -> list.named(name(each)));
      match(kind, this::byNumber);
    }
    match(each -> !each.isReadable(), this::byPath);
    list.rows()
        .filter(list::isStudent)
        .forEach(row -> byRow.computeIfAbsent(row, _ -> without(row, ABSENT)));
    unmatched.replaceAll(
        each -> each.with(each.result().withNote("not matched with the class list")));
  }

  private static String name(Graded graded) {
    return graded.result().student().name();
  }

  private int byNumber(Graded graded) {
    return list.numbered(graded.result().student().srn());
  }

  private int byAccount(Graded graded) {
    return list.named(graded.upload().uploader().name());
  }

  /** Returns the only student whose number or name is in the path, as in "Ravi Nair - lab.pdf". */
  private int byPath(Graded graded) {
    List<String> words = Names.words(graded.upload().path());
    Set<Integer> rows = new HashSet<>();
    for (int from = 0; from < words.size(); from++) {
      rows.add(words.get(from).length() > 2 ? list.numbered(words.get(from)) : NONE);
      for (int to = from + 2; to <= Math.min(words.size(), from + NAME_WORDS_MAX); to++) {
        rows.add(list.named(String.join(" ", words.subList(from, to))));
      }
    }
    rows.remove(NONE);
    return rows.size() == 1 ? rows.iterator().next() : NONE;
  }

  private void match(Predicate<Graded> kind, ToIntFunction<Graded> rule) {
    Map<Integer, List<Graded>> claims =
        unmatched.stream().filter(kind).collect(Collectors.groupingBy(rule::applyAsInt));
    Set<String> matched = new HashSet<>();
    claims.forEach((row, uploads) -> {
      if (row <= list.headingRow() || byRow.containsKey(row)) {
        return;
      }
      Graded first = uploads.getFirst();
      if (uploads.size() > 1 && first.files() != null) {
        byRow.put(row, without(row, CONTESTED));
        return;
      }
      Result result = first.result();
      if (!first.isReadable()) {
        result = result.withStudent(list.student(row));
      } else if (byNumber(first) != row && !list.number(row).isEmpty()) {
        result =
            result.withNote("matched by name; the class list has the number " + list.number(row));
      }
      byRow.put(row, first.with(result));
      matched.add(first.upload().path());
    });
    unmatched.removeIf(each -> matched.contains(each.upload().path()));
  }

  private Graded without(int row, String reason) {
    Graded none = Graded.failed(new Upload("", 0, new Upload.Unusable(reason)), reason);
    return none.with(none.result().withStudent(list.student(row)));
  }

  /** Returns a grade for each student of the list. */
  List<Graded> matched() {
    return List.copyOf(byRow.values());
  }

  /** Returns the uploads that count for nobody in the list. */
  List<Graded> unmatched() {
    return unmatched;
  }

  /** Returns a result's points, or "" if they must be decided by hand. */
  static String points(Result result, Course course) {
    return result.fault().equals(CONTESTED) ? "" : Points.of(result, course);
  }

  /** Returns the list with the points and the feedback, in columns that it has or in new ones. */
  String csv() throws IOException {
    CsvTable table = list.table();
    List<List<String>> rows = new ArrayList<>();
    for (List<String> row : table.rows()) {
      rows.add(new ArrayList<>(row));
      while (rows.getLast().size() < list.headings().size()) {
        rows.getLast().add("");
      }
    }
    int points = column(rows, course.pointsLabel(), " Points Grade");
    int feedback = column(rows, course.pointsLabel() + " feedback", " Text Grade");
    char decimalSeparator = table.separator() == ';' ? ',' : '.';
    byRow.forEach((row, graded) -> {
      Result result = graded.result();
      rows.get(row).set(points, points(result, course).replace('.', decimalSeparator));
      rows.get(row).set(feedback, result.fault());
    });
    list.rows()
        .filter(row -> list.isMaximum(row) && table.cell(row, points).isEmpty())
        .forEach(row ->
            rows.get(row).set(points, Points.possible(course).replace('.', decimalSeparator)));
    return new CsvTable(table.file(), table.separator(), rows).text();
  }

  /** Finds a column, whose heading a platform may have extended, or adds it. */
  private int column(List<List<String>> rows, String label, String brightspaceSuffix) {
    List<String> headings = rows.get(list.headingRow());
    Pattern heading =
        Pattern.compile(
            "(?iu)(?:Assignment: )?%s(?: [(\\[].*|%s.*)?"
                .formatted(Pattern.quote(label), brightspaceSuffix));
    for (int column = 0; column < headings.size(); column++) {
      if (heading.matcher(headings.get(column).strip()).matches()) {
        return column;
      }
    }
    boolean isBrightspace = headings.getLast().equals("End-of-Line Indicator");
    int added = headings.size() - (isBrightspace ? 1 : 0);
    rows.forEach(row -> row.add(added, ""));
    headings.set(added, isBrightspace ? label + brightspaceSuffix : label);
    return added;
  }
}
