package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Printable;
import dev.balsa.lab.submission.Student;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The students in a table, by number, name and account. */
final class ClassList {
  /** Stands for no column. */
  static final int NONE = -1;

  /** What exports add to a number: marks that keep it text, or a domain. */
  private static final Pattern DECORATION = Pattern.compile("^[#'=\"]+|\"$|@.*");

  /** Matches a number or a user name, but not a label such as "Average" or "Tutor:". */
  private static final Pattern ID = Pattern.compile("(?!\\p{Lu}\\p{L}*$)[^\\s:]+|Participant \\d+");

  private static final Pattern LABEL = Pattern.compile("(Participant \\d+|\\S+) (\\D+)");
  private static final Pattern GROUPED = Pattern.compile("\\d{1,3}(?:[,.'’\\h]\\d{3})+");
  private static final Pattern ROUNDED = Pattern.compile("\\d(?:[.,]\\d+)?[Ee]\\+\\d+");

  /**
   * A row that can be given points.
   *
   * @param number the row's student number or, failing that, another of its IDs; may be empty
   * @param isStudent false if the row may as well be a total or a remark
   */
  record Entry(int row, String number, String name, boolean isStudent) {
    /** Returns what identifies the student in other copies of the list. */
    String key() {
      return number.isEmpty() ? Names.sorted(name) : ClassList.key(number);
    }

    String label() {
      return (number + " " + name).strip();
    }

    String numberOrName() {
      return number.isEmpty() ? name : number;
    }

    /** Returns a line about this student that is safe to print on a terminal. */
    String message(String text) {
      return Printable.of(numberOrName() + ": " + text, Result.TEXT_LENGTH_MAX);
    }

    /** Returns the student, without a number or name that no submission could have. */
    Student student(String section) {
      for (List<String> fields :
          List.of(List.of(number, name), List.of(number, ""), List.of("", name))) {
        try {
          return new Student(fields.getFirst(), fields.getLast(), section);
        } catch (IllegalArgumentException _) {
          // The next attempt leaves out a field.
        }
      }
      return Student.NONE;
    }
  }

  private final CsvTable table;
  private final Headings headings;
  private final int numberColumn;
  private final List<Integer> idColumns;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Entry> byKey = new HashMap<>();
  private final Map<String, Set<Entry>> byId = new HashMap<>();
  private final Map<String, Set<Entry>> byCanvasId = new HashMap<>();
  private final Map<String, Set<Entry>> byName = new HashMap<>();
  private final Map<String, Set<Entry>> byWord = new HashMap<>();

  /**
   * Finds the students.
   *
   * @param submitted shows which column has the numbers, unless one is headed by the course's term
   * @throws IllegalArgumentException if the list is ambiguous; the message says why
   */
  ClassList(CsvTable table, List<Result> submitted, Course course) {
    this.table = table;
    headings = Headings.find(table, course);
    numberColumn = headings.labeled() == NONE ? columnWith(submitted) : headings.labeled();
    idColumns =
        Stream.concat(Stream.of(numberColumn), headings.ids().stream())
            .filter(column -> column != NONE)
            .distinct()
            .toList();
    for (int row : rows().toArray()) {
      requireIntact(row);
      String number = number(row);
      String name = name(row);
      boolean hasName = name.codePoints().anyMatch(Character::isLetter);
      boolean hasId = ID.matcher(number).matches();
      if (hasName || hasId) {
        boolean isStudent = hasId && (hasName || !hasNames());
        add(new Entry(row, number, name, isStudent));
      }
    }
    if (entries.stream().noneMatch(each -> each.isStudent || idColumns.isEmpty())) {
      throw table.invalid(
          headings.row(), "no row below these headings has both a number and a name.");
    }
  }

  /** Returns the rows below the headings, without repeated headings and Canvas's own rows. */
  private IntStream rows() {
    return IntStream.range(headings.row() + 1, table.rows().size())
        .filter(row -> !table.rows().get(row).equals(table.rows().get(headings.row())))
        .filter(row -> !List.of("Points Possible", "Student, Test").contains(table.cell(row, 0)));
  }

  /** Returns the column in which most students' rows have the number that they submitted. */
  private int columnWith(List<Result> submitted) {
    Map<String, List<Student>> byNumber =
        submitted.stream()
            .map(Result::student)
            .filter(each -> !each.equals(Student.NONE))
            .collect(Collectors.groupingBy(each -> key(each.srn())));
    int best = headings.ids().isEmpty() ? NONE : headings.ids().getFirst();
    long bestCount = 0;
    for (int column :
        IntStream.range(0, headings.cells().size())
            .boxed()
            .sorted(Comparator.comparing(column -> !headings.ids().contains(column)))
            .toList()) {
      long count =
          rows()
              .filter(row ->
                  byNumber.getOrDefault(key(table.cell(row, column)), List.of()).stream()
                      .anyMatch(each -> !hasNames() || Names.confirms(name(row), each.name())))
              .count();
      if (count > bestCount) {
        best = column;
        bestCount = count;
      }
    }
    return best;
  }

  private String number(int row) {
    return idColumns.stream()
        .map(column -> plain(table.cell(row, column)))
        .filter(id -> !id.isEmpty())
        .findFirst()
        .orElse("");
  }

  private String name(int row) {
    return headings.names().stream()
        .map(column -> table.cell(row, column))
        .collect(Collectors.joining(" "))
        .replaceAll("[\\s\\h]+", " ")
        .strip();
  }

  /** Returns a number as it is, regardless of how a spreadsheet displays it. */
  private static String plain(String cell) {
    String number = DECORATION.matcher(cell).replaceAll("");
    String whole = number.replaceFirst("^([\\d,.'’\\h]+)[.,]00?$", "$1");
    return GROUPED.matcher(whole).matches() ? whole.replaceAll("\\D", "") : whole;
  }

  private static String key(String number) {
    return plain(number).replaceFirst("^0+(?=\\d+$)", "").toUpperCase(Locale.ROOT);
  }

  private void requireIntact(int row) {
    if (table.rows().get(row).stream()
        .skip(headings.cells().size())
        .anyMatch(cell -> !cell.isBlank())) {
      throw table.invalid(
          row,
          "there are more cells than headings. Put quotes around a cell with '%s'."
              .formatted(table.separator()));
    }
    if (ROUNDED.matcher(number(row)).matches()) {
      throw table.invalid(
          row, "a spreadsheet has rounded a number to " + number(row) + ". Export it as text.");
    }
  }

  private void add(Entry entry) {
    Entry earlier = byKey.put(entry.key(), entry);
    if (earlier != null) {
      String what = entry.number.isEmpty() ? "name " + entry.name : "number " + entry.number;
      throw table.invalid(entry.row, "the " + what + " is also in row " + (earlier.row + 1) + ".");
    }
    entries.add(entry);
    for (int column : idColumns) {
      String id = table.cell(entry.row, column);
      if (column == headings.canvasId()) {
        index(byCanvasId, key(id), entry);
      }
      // Canvas's own ID may equal another student's number.
      if (column != headings.canvasId() || column == numberColumn) {
        index(byId, key(id), entry);
        index(byId, id.toUpperCase(Locale.ROOT), entry);
      }
    }
    index(byName, Names.sorted(entry.name), entry);
    index(byName, Names.sorted(entry.label()), entry);
    List<String> words = new ArrayList<>(Names.words(entry.name));
    for (int i = 0; i < Math.min(words.size(), Names.WORDS_MAX); i++) {
      index(byWord, words.getFirst(), entry);
      index(byName, String.join("", words), entry); // Canvas writes "doejane" for Jane Doe.
      Collections.rotate(words, 1);
    }
  }

  private static void index(Map<String, Set<Entry>> index, String key, Entry entry) {
    if (!key.isEmpty()) {
      index.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(entry);
    }
  }

  CsvTable table() {
    return table;
  }

  Headings headings() {
    return headings;
  }

  /** Returns the columns that identify a student, beginning with that of the numbers. */
  List<Integer> idColumns() {
    return idColumns;
  }

  List<Entry> entries() {
    return entries;
  }

  /** Returns whether it is clear which columns have the students' names. */
  boolean hasNames() {
    return !headings.names().isEmpty();
  }

  /** Returns the rows with a student number, user name or email address. */
  Set<Entry> identified(String id) {
    return byId.getOrDefault(id.contains("@") ? id.toUpperCase(Locale.ROOT) : key(id), Set.of());
  }

  /** Returns the rows whose name has one of the words of a text. */
  Set<Entry> sharingWords(String text) {
    return Names.words(text).stream()
        .flatMap(word -> byWord.getOrDefault(word, Set.of()).stream())
        .collect(Collectors.toSet());
  }

  /** Returns the rows whose name {@linkplain Names#confirms confirms} a typed one. */
  List<Entry> fitting(String typed) {
    return sharingWords(typed).stream().filter(row -> Names.confirms(row.name, typed)).toList();
  }

  /** Returns the rows with a whole name, in the spelling of any platform. */
  Set<Entry> named(String name) {
    Set<Entry> joined = byName.getOrDefault(String.join("", Names.words(name)), Set.of());
    return byName.getOrDefault(Names.sorted(name), joined);
  }

  /** Returns whether the list has the IDs by which a platform's downloads name their accounts. */
  boolean hasIds(Uploader.Platform platform) {
    return switch (platform) {
      case NONE, BRIGHTSPACE -> false;
      case CANVAS -> headings.canvasId() != NONE;
      case MOODLE ->
          idColumns.stream()
              .anyMatch(id -> table.cell(entries.getFirst().row, id).startsWith("Participant "));
      case BLACKBOARD -> headings.cells().contains("Username");
      case GRADESCOPE -> headings.cells().contains("SID");
    };
  }

  /** Returns the rows with an account's ID or, if the list lacks such IDs, its whole name. */
  Set<Entry> owners(Uploader account) {
    Set<Entry> rows =
        switch (account.platform()) {
          case NONE, BRIGHTSPACE -> Set.of();
          case CANVAS -> byCanvasId.getOrDefault(key(account.id()), Set.of());
          case MOODLE -> identified("Participant " + account.id());
          case BLACKBOARD -> identified(account.id());
          case GRADESCOPE ->
              Stream.of(account.id(), account.email())
                  .flatMap(id -> identified(id).stream())
                  .collect(Collectors.toSet());
        };
    boolean usesName =
        !hasIds(account.platform()) && account.platform() != Uploader.Platform.BLACKBOARD;
    return rows.isEmpty() && usesName ? named(account.name()) : rows;
  }

  /** Returns the students whom the lecturer names, or none unless each of them is certain. */
  List<Entry> resolve(String text) {
    List<Set<Entry>> parts =
        Stream.of(text.split("\\+", 0)).map(part -> called(part.strip())).toList();
    return parts.stream().allMatch(rows -> rows.size() == 1)
        ? parts.stream().flatMap(Set::stream).distinct().toList()
        : List.of();
  }

  /** Returns the rows with a number, a whole name, or a {@link Entry#label}. */
  private Set<Entry> called(String text) {
    Set<Entry> rows = new LinkedHashSet<>(identified(text));
    rows.addAll(named(text));
    // The list may have corrected a part of the name since the label was written.
    Matcher label = LABEL.matcher(text);
    if (label.matches()) {
      String name = label.group(2);
      Set<Entry> fitting = named(name).isEmpty() ? sharingWords(name) : named(name);
      identified(label.group(1)).stream().filter(fitting::contains).forEach(rows::add);
    }
    return rows;
  }

  /** Returns the labels of some rows, safe to print on a terminal. */
  static String labels(List<Entry> rows) {
    return Printable.of(
        rows.stream().map(Entry::label).collect(Collectors.joining(" + ")), Result.TEXT_LENGTH_MAX);
  }
}
