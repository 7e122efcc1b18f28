package dev.balsa.lab.grading;

import static dev.balsa.lab.grading.ClassList.NONE;

import dev.balsa.lab.submission.Student;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The rows of a class list to which an upload points. No sign is proof by itself: a number may be
 * mistyped, a name may also be that of a student in another class, and an account may upload a
 * friend's archive.
 *
 * @param byNumber the row with the submitted number, or {@link ClassList#NONE}
 * @param byName the rows with the submitted name or, if there is no student, with one in the path
 * @param byAccount the rows with the account's name
 */
record Claim(
    ClassList list, Graded graded, int byNumber, Set<Integer> byName, Set<Integer> byAccount) {
  private static final int NAME_WORDS_MAX = 5;

  static Claim of(Graded graded, ClassList list) {
    Student student = graded.result().student();
    Set<Integer> byAccount = list.named(graded.upload().uploader().name());
    Set<Integer> byName =
        graded.isReadable() || !byAccount.isEmpty()
            ? list.named(student.name())
            : inPath(graded.upload().path(), list);
    return new Claim(list, graded, list.numbered(student.srn()), byName, byAccount);
  }

  /** Returns the rows whose number or name is in a path such as "Ravi Nair - lab.pdf". */
  private static Set<Integer> inPath(String path, ClassList list) {
    List<String> words = Names.words(path);
    Set<Integer> rows = new HashSet<>();
    for (int from = 0; from < words.size(); from++) {
      rows.add(words.get(from).length() > 2 ? list.numbered(words.get(from)) : NONE);
      for (int to = from + 2; to <= Math.min(words.size(), from + NAME_WORDS_MAX); to++) {
        rows.addAll(list.named(String.join(" ", words.subList(from, to))));
      }
    }
    rows.remove(NONE);
    return rows;
  }

  /** Returns the rows whose upload this may be. The number selects among namesakes. */
  Set<Integer> rows() {
    Set<Integer> rows = new HashSet<>(Set.of(byNumber));
    for (Set<Integer> named : List.of(byName, byAccount)) {
      rows.addAll(named.contains(byNumber) ? Set.of() : named);
    }
    rows.removeIf(row -> row <= list.headingRow() || (row == byNumber && isMistyped()));
    return rows;
  }

  /** Nobody mistypes a name into that of a classmate, unless the two are similar. */
  private boolean isMistyped() {
    return hasFullName()
        && !byName.contains(byNumber)
        && !byAccount.contains(byNumber)
        && (byName.equals(byAccount) || !list.mayBeCalled(byNumber, name()));
  }

  /** Returns whether the name is that of one row, and is more than its first or last name. */
  private boolean hasFullName() {
    return byName.size() == 1
        && (Names.words(name()).size() > 1
            || Names.words(list.student(byName.iterator().next()).name()).size() <= 1);
  }

  private String name() {
    return graded.result().student().name();
  }

  /** Returns whether one of the {@link #rows} is the student's, if all the others are taken. */
  boolean proves(int row) {
    if (row == byNumber) {
      return byAccount.contains(row)
          || byName.contains(row)
          || (byName.isEmpty() ? list.mayBeCalled(row, name()) : list.mentions(row, name()));
    }
    boolean isOnlyAccount = byAccount.equals(Set.of(row));
    // A number that the list lacks may be the right one of a namesake who is not in the list.
    boolean excludesNamesake =
        byNumber != NONE
            || list.number(row).isEmpty()
            || Student.isPlaceholder(graded.result().student().srn())
            || (isOnlyAccount && list.mentions(row, graded.upload().uploader().id()));
    return excludesNamesake
        && !byName.contains(byNumber)
        && (isOnlyAccount || (hasFullName() && byName.contains(row)));
  }
}
