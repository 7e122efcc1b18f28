package dev.balsa.lab.grading;

import dev.balsa.lab.grading.Cell.Author;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The earlier form of the record, which has the label of the points in place of the profile, and a
 * history for each cell.
 */
record ReleasedRecord(String assignment, List<Ledger.Item> uploads, Map<String, Cells> students) {
  record Cells(History points, History feedback, int replaced, boolean hasUpload) {}

  /** The content of a cell in the last list, and what Balsa wrote to it, oldest first. */
  record History(String listed, List<String> written) {
    Cell cell(Author ofEntry) {
      boolean isOwn = Cell.plain(listed).isEmpty() || written.contains(listed);
      return new Cell(listed, written.getLast(), isOwn ? Author.BALSA : ofEntry);
    }
  }

  /** Returns the current form, whose profile leaves all other keys to the next run. */
  Ledger.Stored migrated() {
    Map<String, Ledger.Cells> migrated = new TreeMap<>();
    students.forEach((key, old) -> {
      // This form counted a consent at once, even if the list kept the entry.
      Cell points = old.points.cell(old.replaced > 0 ? Author.OVERRULED : Author.PERSON);
      int replaced = old.replaced - (points.author() == Author.OVERRULED ? 1 : 0);
      migrated.put(
          key,
          new Ledger.Cells("", points, old.feedback.cell(Author.PERSON), replaced, old.hasUpload));
    });
    return new Ledger.Stored(Map.of("points-label", assignment), false, uploads, migrated);
  }
}
