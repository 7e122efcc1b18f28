package dev.balsa.lab.grading;

import static dev.balsa.lab.grading.ClassList.NONE;

import dev.balsa.lab.submission.Course;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The headings of a class list. Only a heading that is known as a whole says what a column holds,
 * so that "Father's name" or "Tutor" never confirms a student.
 *
 * @param row the index of their row
 * @param labeled the column under the course's term for a student number, or {@link ClassList#NONE}
 * @param ids the columns with other numbers, user names and email addresses
 * @param names the columns that form the student's name, given name first; empty if that is unclear
 */
record Headings(int row, List<String> cells, int labeled, List<Integer> ids, List<Integer> names) {
  private static final Pattern ID =
      Pattern.compile(
          "(student|sis(user|login)?|user|login|net|orgdefined|university|campus)?id(number)?"
              + "|(student|roll|reg|registration|enroll?ment|matric|matriculation)(no|number)"
              + "|srn|usn|prn|sid|username|login|identifier|email(address|adresse)?"
              + "|matrikel(nummer|nr)|idnummer|numerod?etudiant|matricola|studentnummer");
  private static final Pattern WHOLE =
      Pattern.compile(
          "(students?|full|candidate)?name|nameof(the)?(student|candidate)|student"
              + "|vollstandigername|nom(complet)?|nombre(completo)?|nome|naam");
  private static final Pattern GIVEN =
      Pattern.compile("(first|given|fore)names?|vorname|prenom|voornaam");
  private static final Pattern MIDDLE = Pattern.compile("middle(name|initial)|tussenvoegsel");
  private static final Pattern FAMILY =
      Pattern.compile(
          "(last|family|sur)name|(nach|familien)name|nomdefamille|apellidos?|cognome|achternaam");

  private record Placed(int column, String text) {
    static Stream<Placed> all(List<String> row) {
      return IntStream.range(0, row.size()).mapToObj(column -> new Placed(column, row.get(column)));
    }
  }

  /**
   * Returns the first of the rows with the most known headings. A gradebook has at least one, which
   * is that of Balsa's feedback.
   *
   * @throws IllegalArgumentException if there are none
   */
  static Headings find(CsvTable table, Course course) {
    String idLabel = course.idLabel();
    String feedback = course.pointsLabel() + " feedback";
    Set<Placed> values = commonValues(table);
    return IntStream.range(0, table.rows().size())
        .mapToObj(row -> of(row, table.rows().get(row), idLabel, values))
        .filter(each -> each.known(feedback) > 0)
        .min(Comparator.comparingInt(each -> -each.known(feedback)))
        .orElseThrow(() ->
            new IllegalArgumentException(
                ("%s has no headings for the students' numbers and names. Call them '%s' and"
                        + " 'Name'. In a workbook, put the list on the first sheet.")
                    .formatted(table.file(), idLabel)));
  }

  /** Returns the cells that most rows have, such as the role "Student". They are no headings. */
  private static Set<Placed> commonValues(CsvTable table) {
    Set<List<String>> rows = Set.copyOf(table.rows());
    Map<Placed, Long> counts =
        rows.stream()
            .flatMap(Placed::all)
            .collect(Collectors.groupingBy(cell -> cell, Collectors.counting()));
    counts.values().removeIf(count -> count < 2 || 2 * count <= rows.size());
    return counts.keySet();
  }

  private static Headings of(int row, List<String> cells, String idLabel, Set<Placed> values) {
    List<String> plain =
        Placed.all(cells)
            .map(cell -> values.contains(cell) ? "" : String.join("", Names.words(cell.text)))
            .toList();
    int labeled = plain.indexOf(String.join("", Names.words(idLabel)));
    List<Integer> whole = columns(plain, WHOLE, labeled);
    List<Integer> given = columns(plain, GIVEN, labeled);
    List<Integer> family = columns(plain, FAMILY, labeled);
    boolean hasBothParts = given.size() == 1 && family.size() == 1;
    // Beside "Vorname" or "Apellido", a word for "name" stands for the other part.
    boolean isClear = hasBothParts || (whole.size() == 1 && given.size() + family.size() <= 1);
    Stream<List<Integer>> parts =
        Stream.of(given, hasBothParts ? columns(plain, MIDDLE, labeled) : whole, family);
    List<Integer> names = isClear ? parts.flatMap(List::stream).toList() : List.of();
    List<String> stripped = cells.stream().map(CsvTable::plain).toList();
    return new Headings(row, stripped, labeled, columns(plain, ID, labeled), names);
  }

  private static List<Integer> columns(List<String> plain, Pattern heading, int except) {
    return IntStream.range(0, plain.size())
        .filter(column -> column != except && heading.matcher(plain.get(column)).matches())
        .boxed()
        .toList();
  }

  private int known(String feedback) {
    int own = cells.contains(feedback) ? 1 : 0;
    return own + (labeled == NONE ? 0 : 1) + ids.size() + names.size();
  }

  /** Returns the column of Canvas's user IDs, or {@link ClassList#NONE} for any other list. */
  int canvasId() {
    boolean isCanvas =
        List.of("Student", "LastName").contains(cells.getFirst()) && cells.contains("Section");
    return isCanvas ? cells.indexOf("ID") : NONE;
  }

  /** Returns Brightspace's last column, or {@link ClassList#NONE} for any other list. */
  int brightspaceEnd() {
    return cells.indexOf("End-of-Line Indicator");
  }
}
