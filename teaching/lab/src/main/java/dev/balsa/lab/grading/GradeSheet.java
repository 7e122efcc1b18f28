package dev.balsa.lab.grading;

import static dev.balsa.lab.grading.ClassList.NONE;

import dev.balsa.lab.grading.ClassList.Entry;
import dev.balsa.lab.submission.Course;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;

/** A class list with this assignment's columns for the points and the feedback. Not thread-safe. */
final class GradeSheet {
  /** Canvas's totals of an assignment group, and anyone's feedback, take no points. */
  private static final Pattern NO_POINTS =
      Pattern.compile("(?is).*(?:(?:Current|Final) (?:Score|Points|Grade)|feedback).*");

  /** The maximum in a heading of Blackboard or Brightspace. */
  private static final Pattern MAXIMUM = Pattern.compile("(?:Total Pts:|MaxPoints:)\\D*([\\d.,]+)");

  /** Moodle reads these times to notice grades that have changed since the export. */
  private static final List<String> MOODLE_TIMES =
      List.of("Last downloaded from this course", "Last modified (grade)");

  /** The two cells of a student. */
  record Grade(String points, String feedback) {
    static final Grade EMPTY = new Grade("", "");
  }

  private final ClassList list;
  private final Course course;
  private final Headings headings;
  private final int points;
  private final int feedback;
  private final int moodleFeedback;
  private final Map<String, Grade> grades = new HashMap<>();

  /**
   * Finds the columns, which the list may lack.
   *
   * @throws IllegalArgumentException if it is unclear which column takes the points
   */
  GradeSheet(ClassList list, Course course) {
    this.list = list;
    this.course = course;
    headings = list.headings();
    points = pointsColumn();
    String heading = "(?iu)" + Pattern.quote(course.pointsLabel()) + " feedback(?: Text Grade.*)?";
    String besidePoints = pointsHeading().replaceFirst("(?: \\([^(]*\\))?$", " (Feedback)");
    moodleFeedback =
        first(each -> each.equals(besidePoints) || each.equals("Feedback comments"), NONE);
    feedback = first(each -> each.matches(heading), moodleFeedback);
    CsvTable table = list.table();
    for (Entry each : list.entries()) {
      set(each, new Grade(table.cell(each.row(), points), table.cell(each.row(), feedback)));
    }
  }

  private List<Integer> columns(Predicate<String> heading) {
    return IntStream.range(0, headings.cells().size())
        .filter(column -> heading.test(list.table().cell(headings.row(), column)))
        .boxed()
        .toList();
  }

  private int first(Predicate<String> heading, int otherwise) {
    return columns(heading).stream().findFirst().orElse(otherwise);
  }

  /** Accepts only what the platforms add to an assignment's name, or write in its place. */
  private int pointsColumn() {
    String label = course.pointsLabel();
    String heading =
        "(?iu)(?:Assignment: )?%s(?:%s \\(Real\\)| \\[Total Pts.*| Points Grade(?: <.*)?)?"
            .formatted(Pattern.quote(label), headings.canvasId() == NONE ? "" : " \\(\\d+\\)|");
    List<Integer> exact = columns(each -> each.matches(heading));
    List<Integer> possible =
        exact.isEmpty()
            ? columns(each ->
                Collections.indexOfSubList(Names.words(each), Names.words(label)) >= 0
                    && !NO_POINTS.matcher(each).matches())
            : exact;
    if (exact.size() == 1 || possible.isEmpty()) {
      // Moodle's grading worksheet and Gradescope's scores are those of a single assignment.
      String single =
          headings.cells().contains("Maximum Grade")
              ? "Grade"
              : headings.cells().contains("Max Points") ? "Total Score" : label;
      return exact.isEmpty() ? headings.cells().indexOf(single) : exact.getFirst();
    }
    List<String> names = possible.stream().map(headings.cells()::get).toList();
    throw list.table()
        .invalid(
            headings.row(),
            ("the points could go to '%s'%s. Set points-label in the course profile to the whole"
                    + " heading of the right column, or to a new one.")
                .formatted(
                    String.join("' or '", names), exact.isEmpty() ? " or a new column" : ""));
  }

  boolean has(Entry student) {
    return grades.containsKey(student.key());
  }

  /** Returns the cells of a student, who may be from another copy of the list. */
  Grade get(Entry student) {
    return grades.getOrDefault(student.key(), Grade.EMPTY);
  }

  void set(Entry student, Grade grade) {
    grades.put(student.key(), grade);
  }

  /** Returns the most points that the list allows, or else that the profile gives. */
  String maximum(Entry student) {
    CsvTable table = list.table();
    return Stream.of(
            MAXIMUM.matcher(pointsHeading()).results().map(found -> found.group(1)),
            IntStream.rangeClosed(headings.row() + 1, headings.row() + 2)
                .filter(row -> row < table.rows().size())
                .filter(row -> table.cell(row, 0).equals("Points Possible"))
                .mapToObj(row -> table.cell(row, points)),
            columns(List.of("Maximum Grade", "Max Points")::contains).stream()
                .map(column -> table.cell(student.row(), column)))
        .flatMap(cells -> cells.filter(Points::isNumber).map(Points::normalized))
        .findFirst()
        .orElse(Points.possible(course));
  }

  /** Returns points with the decimal separator that a spreadsheet expects in this table. */
  String localized(String number) {
    return list.table().separator() == ';' ? number.replace('.', ',') : number;
  }

  private String pointsHeading() {
    return points != NONE
        ? headings.cells().get(points)
        : course.pointsLabel() + (headings.brightspaceEnd() == NONE ? "" : " Points Grade");
  }

  /** Returns the whole list with the two columns. */
  String gradebook() throws IOException {
    List<List<String>> rows = new ArrayList<>();
    for (List<String> row : list.table().rows()) {
      rows.add(new ArrayList<>(row));
      while (rows.getLast().size() < headings.cells().size()) {
        rows.getLast().add("");
      }
    }
    int pointsAt = points == NONE ? addColumn(rows, pointsHeading()) : points;
    int feedbackAt =
        feedback == NONE ? addColumn(rows, course.pointsLabel() + " feedback") : feedback;
    for (Entry each : list.entries()) {
      rows.get(each.row()).set(pointsAt, get(each).points);
      rows.get(each.row()).set(feedbackAt, get(each).feedback);
    }
    return new CsvTable(list.table().file(), list.table().separator(), rows).text();
  }

  private int addColumn(List<List<String>> rows, String heading) {
    int column = rows.get(headings.row()).size();
    rows.forEach(row -> row.add(column, ""));
    rows.get(headings.row()).set(column, heading);
    return column;
  }

  /**
   * Returns the file for the platform. Both Canvas and Moodle erase a grade for an empty cell, so
   * it has only the students with points. Every platform reads commas and decimal points.
   */
  String importFile() throws IOException {
    boolean isCanvas = headings.canvasId() != NONE;
    List<Entry> graded =
        list.entries().stream()
            .filter(each -> !each.number().isEmpty() || list.idColumns().isEmpty())
            .filter(each ->
                Points.isNumber(get(each).points)
                    || (isCanvas && get(each).points.equalsIgnoreCase("EX")))
            .toList();
    List<Integer> columns = identifyingColumns(graded);
    List<List<String>> rows = new ArrayList<>();
    Grade titles = new Grade(pointsHeading(), list.table().cell(headings.row(), feedback));
    rows.add(importRow(headings.row(), columns, titles, "End-of-Line Indicator"));
    // For an assignment that exists, Canvas would change the maximum to the one in this row.
    if (isCanvas && !isKnownToCanvas()) {
      List<String> maximum = new ArrayList<>(Collections.nCopies(columns.size(), ""));
      maximum.set(0, "Points Possible");
      maximum.add(Points.possible(course));
      rows.add(maximum);
    }
    for (Entry each : graded) {
      Grade grade = new Grade(get(each).points.replace(',', '.'), get(each).feedback);
      rows.add(importRow(each.row(), columns, grade, "#"));
    }
    StringBuilder out = new StringBuilder();
    for (List<String> row : rows) {
      CSVFormat.EXCEL.printRecord(out, row.stream().map(CsvTable::withoutFormulas).toArray());
    }
    return out.toString();
  }

  private boolean isKnownToCanvas() {
    return pointsHeading().matches(".* \\(\\d+\\)");
  }

  private List<Integer> identifyingColumns(List<Entry> graded) {
    if (headings.canvasId() != NONE) {
      // Canvas finds these by position, and takes any later column for an assignment.
      return IntStream.rangeClosed(0, headings.cells().indexOf("Section")).boxed().toList();
    }
    if (headings.brightspaceEnd() != NONE) {
      return columns(each -> each.matches("(?i)Org ?Defined ?Id|Username"));
    }
    // Moodle gives the grade of a row with an empty ID to the student of the row above.
    Stream<Integer> ids =
        list.idColumns().stream()
            .filter(column ->
                graded.stream().noneMatch(each -> list.table().cell(each.row(), column).isEmpty()));
    return Stream.concat(ids, headings.names().stream()).distinct().sorted().toList();
  }

  private List<String> importRow(int row, List<Integer> columns, Grade grade, String endMark) {
    List<String> cells = new ArrayList<>();
    columns.forEach(column -> cells.add(list.table().cell(row, column)));
    cells.add(grade.points);
    if (feedback != NONE && feedback == moodleFeedback) {
      cells.add(grade.feedback);
    }
    columns(MOODLE_TIMES::contains).forEach(column -> cells.add(list.table().cell(row, column)));
    if (headings.brightspaceEnd() != NONE) {
      cells.add(endMark);
    }
    return cells;
  }
}
