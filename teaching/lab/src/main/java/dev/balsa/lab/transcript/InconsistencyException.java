package dev.balsa.lab.transcript;

/** Thrown if a submitted file is invalid or inconsistent with the rest of the run. */
public final class InconsistencyException extends Exception {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long line;

  /**
   * Creates an exception for the given location.
   *
   * @param file the file name, or "" if the problem is not specific to one file
   * @param line the 1-based line number, or 0 for the whole file
   */
  public InconsistencyException(String file, long line, String what) {
    super(what);
    this.file = file;
    this.line = line;
  }

  /** Returns the message, prefixed with the location. */
  public String text() {
    String place = file + (line == 0 ? "" : ", line " + line);
    return (place.isEmpty() ? "" : place + ": ") + getMessage();
  }
}
