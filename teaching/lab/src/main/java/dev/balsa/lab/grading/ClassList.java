package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Printable;
import dev.balsa.lab.submission.Student;
import java.lang.Character.UnicodeScript;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The students in a table, who are identified by the indexes of their rows. Platforms and languages
 * name the columns differently, so the submitted numbers and names show where the students are.
 */
final class ClassList {
  /** Stands for no row or column. */
  static final int NONE = -1;

  /** A name may be spread over the cells for the first, middle and last name. */
  private static final int NAME_CELLS_MAX = 3;

  /** What exports add to a number: marks that keep it text, zeros, a fraction, or a domain. */
  private static final Pattern DECORATION =
      Pattern.compile("^[#'=\"]*+(?:0+(?=\\d+(?:[.,]0+)?\"?$))?|(?<=^\\d{1,40})[.,]0+$|\"$|@.*");

  private static final Pattern ROUNDED = Pattern.compile("\\d(?:[.,]\\d+)?[Ee]\\+\\d+");

  private final CsvTable table;
  private final Map<String, Set<Integer>> byName = new HashMap<>();
  private final Map<String, Integer> byNumber = new HashMap<>();
  private final int numberColumn;
  private final int headingRow;

  /**
   * Finds the headings and the column with the student numbers, which the list may lack.
   *
   * @param idLabel the heading of that column, in case several contain the numbers
   * @throws IllegalArgumentException if the list is ambiguous; the message says why
   */
  ClassList(CsvTable table, List<Student> submitted, String idLabel) {
    this.table = table;
    allRows().forEach(this::indexNames);
    List<Integer> named =
        submitted.stream()
            .map(each -> named(each.name()))
            .filter(rows -> rows.size() == 1)
            .flatMap(Set::stream)
            .distinct()
            .toList();
    Set<String> numbers =
        submitted.stream().map(each -> key(each.srn())).collect(Collectors.toSet());
    numberColumn = numberColumn(numbers, named.size(), idLabel);
    List<Integer> numbered = rowsWith(numbers, numberColumn);
    List<Integer> known = numbered.isEmpty() ? named : numbered;
    for (int row = 0; row < table.rows().size(); row++) {
      for (String cell : numberColumn == NONE ? table.rows().get(row) : List.of(number(row))) {
        if (ROUNDED.matcher(cell).matches()) {
          throw invalid(
              row, "a spreadsheet has rounded a number to " + cell + ". Export it as text.");
        }
      }
    }
    if (known.isEmpty()) {
      throw new IllegalArgumentException(
          table.file() + " has neither the number nor the name of any student with an upload.");
    }
    headingRow = table.rows().indexOf(table.rows().get(headingRow(known))); // if it is repeated
    rows().forEach(this::indexNumber);
  }

  private IntStream allRows() {
    return IntStream.range(0, table.rows().size());
  }

  private IllegalArgumentException invalid(int row, String cause) {
    return new IllegalArgumentException(
        table.file() + ", row " + (row + 1) + ": " + Printable.of(cause, Result.TEXT_LENGTH_MAX));
  }

  private static String key(String number) {
    return DECORATION.matcher(number).replaceAll("").toUpperCase(Locale.ROOT);
  }

  private List<Integer> rowsWith(Set<String> numbers, int column) {
    return allRows().filter(row -> numbers.contains(key(table.cell(row, column)))).boxed().toList();
  }

  private int numberColumn(Set<String> numbers, int namesFound, String idLabel) {
    int width = table.rows().stream().mapToInt(List::size).max().orElse(0);
    int best = NONE;
    int rival = NONE;
    int labeled = NONE;
    long bestCount = 0;
    for (int column = 0; column < width; column++) {
      int index = column;
      List<Integer> rows = rowsWith(numbers, column);
      long count = rows.stream().map(row -> key(table.cell(row, index))).distinct().count();
      if (allRows().anyMatch(row -> table.cell(row, index).equalsIgnoreCase(idLabel))) {
        labeled = column;
        if (count > 0) {
          return column;
        }
      }
      if (count > bestCount) {
        best = column;
        rival = NONE;
        bestCount = count;
      } else if (count == bestCount && !haveSameNumbers(rows, column, best)) {
        rival = column;
      }
    }
    // A few numbers can equal grades or row numbers by chance.
    if (2 * bestCount < namesFound) {
      return labeled;
    }
    if (rival != NONE) {
      throw new IllegalArgumentException(
          ("%s has student numbers in both column %d and column %d. Set id-label in the course"
                  + " profile to the heading of the right one.")
              .formatted(table.file(), best + 1, rival + 1));
    }
    return best;
  }

  private boolean haveSameNumbers(List<Integer> rows, int first, int second) {
    return rows.stream()
        .allMatch(row -> key(table.cell(row, first)).equals(key(table.cell(row, second))));
  }

  /** Skips titles above the headings, and students who uploaded nothing below them. */
  private int headingRow(List<Integer> known) {
    int first = known.stream().min(Comparator.naturalOrder()).orElseThrow();
    boolean numbersHaveDigits = known.stream().allMatch(row -> looksLikeNumber(number(row)));
    // Where a heading cannot be mistaken for a student, a tie goes to the last row, not to a title.
    return IntStream.range(0, first)
        .filter(row -> numberColumn == NONE ? filled(row) > 0 : !number(row).isEmpty())
        .filter(row -> !numbersHaveDigits || !looksLikeNumber(number(row)))
        .boxed()
        .max(
            Comparator.comparingLong(this::filled)
                .thenComparingInt(row -> numbersHaveDigits ? row : -row))
        .orElseThrow(() -> invalid(first, "there are no headings above this student. Add them."));
  }

  private static boolean looksLikeNumber(String cell) {
    return !cell.contains(" ") && cell.chars().anyMatch(Character::isDigit);
  }

  private long filled(int row) {
    return table.rows().get(row).stream().filter(cell -> !cell.isBlank()).count();
  }

  private void indexNames(int row) {
    List<List<String>> cells = table.rows().get(row).stream().map(Names::words).toList();
    for (int from = 0; from < cells.size(); from++) {
      List<String> words = new ArrayList<>();
      for (List<String> cell : cells.subList(from, Math.min(cells.size(), from + NAME_CELLS_MAX))) {
        words.addAll(cell);
        // Canvas names an account "doejane" for "Doe, Jane".
        for (String name : List.of(String.join("", words), sorted(words))) {
          byName.computeIfAbsent(name, _ -> new HashSet<>()).add(row);
        }
      }
    }
  }

  private static String sorted(List<String> words) {
    return words.stream().sorted().collect(Collectors.joining());
  }

  private void indexNumber(int row) {
    List<String> cells = table.rows().get(row);
    if (cells.stream().skip(headings().size()).anyMatch(cell -> !cell.isBlank())) {
      throw invalid(
          row,
          "there are more cells than headings. Put quotes around a cell with '"
              + table.separator()
              + "'.");
    }
    Integer earlier = number(row).isEmpty() ? null : byNumber.put(key(number(row)), row);
    if (earlier != null) {
      throw invalid(row, "the number " + number(row) + " is also in row " + (earlier + 1) + ".");
    }
  }

  CsvTable table() {
    return table;
  }

  int headingRow() {
    return headingRow;
  }

  List<String> headings() {
    return table.rows().get(headingRow);
  }

  /** Returns the rows below the headings that are neither blank nor a repetition of them. */
  IntStream rows() {
    return allRows()
        .filter(row ->
            row > headingRow && filled(row) > 0 && !table.rows().get(row).equals(headings()));
  }

  /** Returns whether a row is a student's, as far as the list alone shows. */
  boolean isStudent(int row) {
    return !isMaximum(row)
        && (numberColumn == NONE || !number(row).isEmpty() || student(row).name().contains(" "));
  }

  /** Returns whether this is the row from which Canvas takes the maximum of a new assignment. */
  boolean isMaximum(int row) {
    return table.cell(row, 0).equals("Points Possible");
  }

  /** Returns a row's student number as it is written, or "". */
  String number(int row) {
    return table.cell(row, numberColumn);
  }

  /** Returns the row with a student number, or {@link #NONE}. */
  int numbered(String number) {
    return byNumber.getOrDefault(key(number), NONE);
  }

  /** Returns the rows with exactly this name or user name, in any order. */
  Set<Integer> named(String name) {
    List<String> words = Names.words(name);
    return words.isEmpty() ? Set.of() : byName.getOrDefault(sorted(words), Set.of());
  }

  /** Returns whether a row has every word of a name. */
  boolean mentions(int row, String name) {
    return Names.words(String.join(" ", table.rows().get(row))).containsAll(Names.words(name));
  }

  /** Returns whether a row's name has a part of this one, or the two cannot be compared. */
  boolean mayBeCalled(int row, String name) {
    String listed = String.join(" ", Names.words(student(row).name()));
    List<String> words = Names.words(name).stream().filter(word -> word.length() > 1).toList();
    return listed.isEmpty()
        || words.isEmpty()
        || Student.isPlaceholder(name)
        || UnicodeScript.of(listed.codePointAt(0)) != UnicodeScript.of(name.codePointAt(0))
        || words.stream().anyMatch(listed::contains);
  }

  /** Returns a row's student, without a number or name that no submission could have. */
  Student student(int row) {
    String name =
        IntStream.range(0, headings().size())
            .filter(column -> column != numberColumn)
            .filter(column ->
                headings().get(column).matches("(?i)(?!user|login).*name.*|student|nom.*|prénom"))
            .mapToObj(column -> table.cell(row, column))
            .collect(Collectors.joining(" "))
            .strip();
    String number = number(row).replaceAll("^[#'=\"]+|\"$|@.*", "");
    for (List<String> fields :
        List.of(List.of(number, name), List.of(number, ""), List.of("", name))) {
      try {
        return new Student(fields.getFirst(), fields.getLast(), "");
      } catch (IllegalArgumentException unusual) {
        // The next attempt leaves out a field.
      }
    }
    return Student.NONE;
  }
}
