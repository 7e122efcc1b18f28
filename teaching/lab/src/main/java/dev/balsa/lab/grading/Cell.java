package dev.balsa.lab.grading;

import java.util.List;

/**
 * What the record knows about a cell of the gradebook. Its components are a stored format.
 *
 * @param listed its content in the last class list
 * @param written what Balsa last computed and wrote
 * @param author whose the listed content was
 */
record Cell(String listed, String written, Author author) {
  /** What Moodle and Blackboard export for a cell without a grade. */
  private static final List<String> PLACEHOLDERS = List.of("-", "Needs Grading", "Needs Marking");

  static final Cell NEW = new Cell("", "", Author.BALSA);

  enum Author {
    BALSA,
    PERSON,
    /** A person's, but the lecturer has decided that the result replaces it. */
    OVERRULED
  }

  Cell {
    listed = plain(listed);
    written = plain(written);
  }

  /** Returns what the last run left in the gradebook. */
  String shown() {
    return author == Author.PERSON ? listed : written;
  }

  /** Returns what a person has entered in the list, or "" if the cell is Balsa's. */
  String entry(String inList, String inGradebook) {
    boolean isOwn =
        List.of("", written).contains(plain(inList))
            || (author == Author.BALSA && isUnchanged(inList, inGradebook));
    return isOwn ? "" : inList;
  }

  /** Returns whether the list has its last content, and nobody has typed that anew. */
  boolean isUnchanged(String inList, String inGradebook) {
    return plain(inList).equals(listed) && !plain(inGradebook).equals(listed);
  }

  /** Returns a cell's content without a placeholder, and regardless of how it shows a number. */
  static String plain(String content) {
    return PLACEHOLDERS.contains(content) ? "" : Points.normalized(content);
  }
}
