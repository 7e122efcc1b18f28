package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Student;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Matches the students' uploads with a class list, and adds their points to it. */
final class Gradebook {
  private static final String ABSENT = "nothing was handed in";
  private static final String IN_DOUBT = "not graded yet: an upload may be this student's";

  private final Course course;
  private final ClassList list;
  private final Map<Integer, Graded> byRow = new TreeMap<>();
  private final Map<String, Claim> unmatched = new TreeMap<>();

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
    newest.forEach(each -> unmatched.put(each.upload().path(), Claim.of(each, list)));
    match((claim, row) ->
        claim.graded().files() != null && row == claim.byNumber() && claim.proves(row));
    // Each match takes a row, which may leave only one for another upload.
    int before;
    do {
      before = unmatched.size();
      match((claim, row) -> claim.graded().files() != null && claim.proves(row));
    } while (unmatched.size() < before);
    claimsByRow(claim -> earnsPoints(claim) ? openRows(claim) : List.of())
        .forEach((row, claims) -> byRow.put(row, without(row, IN_DOUBT, claims)));
    match((claim, _) -> !earnsPoints(claim)); // only explains a 0
    list.rows()
        .filter(list::isStudent)
        .forEach(row -> byRow.computeIfAbsent(row, _ -> without(row, ABSENT, List.of())));
  }

  private boolean earnsPoints(Claim claim) {
    return !Points.of(claim.graded().result(), course).equals("0");
  }

  private List<Integer> openRows(Claim claim) {
    return claim.rows().stream().filter(row -> !byRow.containsKey(row)).toList();
  }

  private Map<Integer, List<Claim>> claimsByRow(Function<Claim, List<Integer>> rows) {
    Map<Integer, List<Claim>> claims = new TreeMap<>();
    for (Claim claim : unmatched.values()) {
      rows.apply(claim)
          .forEach(row -> claims.computeIfAbsent(row, _ -> new ArrayList<>()).add(claim));
    }
    return claims;
  }

  /** Matches the uploads that have one row left, unless they compete for it with points. */
  private void match(BiPredicate<Claim, Integer> rule) {
    claimsByRow(
            claim -> {
              List<Integer> rows = openRows(claim);
              return rows.size() == 1 && rule.test(claim, rows.getFirst()) ? rows : List.of();
            })
        .forEach((row, claims) -> {
          if (claims.size() == 1 || claims.stream().noneMatch(this::earnsPoints)) {
            byRow.put(row, assigned(claims.getFirst(), row));
            unmatched.remove(claims.getFirst().graded().upload().path());
          }
        });
  }

  private Graded assigned(Claim claim, int row) {
    Graded graded = claim.graded();
    if (!graded.isReadable()) {
      return graded.with(graded.result().withStudent(list.student(row)));
    }
    return claim.byNumber() == row || list.number(row).isEmpty()
        ? graded
        : graded.withNote("matched by name; the class list has the number " + list.number(row));
  }

  private Graded without(int row, String reason, List<Claim> doubtful) {
    Graded none = Graded.failed(new Upload("", 0, new Upload.Unusable(reason)), reason);
    List<String> uploads = doubtful.stream().map(each -> each.graded().description()).toList();
    return none.with(none.result().withStudent(list.student(row)).withSkipped(uploads));
  }

  /** Returns a grade for each student of the list. */
  List<Graded> matched() {
    return List.copyOf(byRow.values());
  }

  /** Returns the uploads that match no student in the list. */
  List<Graded> unmatched() {
    return unmatched.values().stream()
        .map(claim -> claim.graded().withNote("not matched with the class list"))
        .toList();
  }

  /** Returns a result's points, or "" if they must be decided by hand. */
  static String points(Result result, Course course) {
    return result.fault().equals(IN_DOUBT) ? "" : Points.of(result, course);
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
      // A download of the late uploads must not erase the points that the others already have.
      if (graded.files() != null || !rows.get(row).get(points).matches(".*[1-9].*")) {
        rows.get(row).set(points, points(result, course).replace('.', decimalSeparator));
        rows.get(row).set(feedback, result.fault());
      }
    });
    list.rows()
        .filter(row -> list.isMaximum(row) && rows.get(row).get(points).isBlank())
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
