package dev.balsa.lab.grading;

import dev.balsa.lab.grading.Cell.Author;
import dev.balsa.lab.grading.ClassList.Entry;
import dev.balsa.lab.grading.GradeSheet.Grade;
import dev.balsa.lab.grading.Ledger.Cells;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The gradebook that a run replaces, and how its grades change. Not thread-safe. */
final class LastGradebook {
  private final Ledger ledger;
  private final boolean isTheList;
  private final Map<String, Grade> grades = new HashMap<>();
  private final List<String> changes = new ArrayList<>();

  /** Starts with the values in the record, which apply if the file has been deleted. */
  LastGradebook(Ledger ledger, boolean isTheList) {
    this.ledger = ledger;
    this.isTheList = isTheList;
  }

  /**
   * Reads the file.
   *
   * @param next this run's list, before it is filled in
   * @throws IllegalArgumentException if this run would overwrite what was typed in the file
   */
  void read(ClassList book, GradeSheet next) {
    GradeSheet sheet = new GradeSheet(book, ledger.earlierCourse());
    StringBuilder lost = new StringBuilder();
    for (Entry row : book.entries()) {
      Grade grade = sheet.get(row);
      grades.put(row.key(), grade);
      if (isLost(ledger.cells(row).points(), grade.points(), next.get(row).points())) {
        lost.append("\n  ").append(row.message("the points '" + grade.points() + "'"));
      }
      if (isLost(ledger.cells(row).feedback(), grade.feedback(), next.get(row).feedback())) {
        lost.append("\n  ").append(row.message("the feedback '" + grade.feedback() + "'"));
      }
      if (!next.has(row)) {
        noteChange(row, "", "the list no longer has this student");
      }
    }
    if (!lost.isEmpty()) {
      throw new IllegalArgumentException(
          ("%s has changes that this run would overwrite:%s\nPass it with --class, or move the"
                  + " entries to %s and delete it.")
              .formatted(book.table().file(), lost, ReportDirectory.DECISIONS));
    }
  }

  private boolean isLost(Cell cell, String inGradebook, String inList) {
    String content = Cell.plain(inGradebook);
    boolean isListed = content.equals(Cell.plain(inList)) && (isTheList || !content.isEmpty());
    // If the gradebook was the last list, no other file need have its entries.
    boolean isTypedThere = ledger.wasListTheGradebook() && cell.author() == Author.PERSON;
    return !isListed && (isTypedThere || !content.equals(cell.shown()));
  }

  Grade get(Entry row) {
    Cells cells = ledger.cells(row);
    return grades.getOrDefault(
        row.key(), new Grade(cells.points().shown(), cells.feedback().shown()));
  }

  /** Notes a student's points if they differ. Call it before the record gets the new cells. */
  void noteChange(Entry row, String points, String reason) {
    String from = Cell.plain(get(row).points());
    String to = Cell.plain(points);
    if (!from.equals(to) && !(ledger.isNew() && from.isEmpty())) {
      String change = (from.isEmpty() ? "none" : from) + " to " + (to.isEmpty() ? "none" : to);
      changes.add(row.message(change + ", because " + reason));
    }
  }

  List<String> changes() {
    return changes;
  }
}
