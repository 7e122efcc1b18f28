package dev.balsa.lab.transcript;

/** Something in a file does not fit the rest. */
public final class MisfitException extends Exception {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long line;

  /**
   * Names the place.
   *
   * @param file "" if the fault is not in one file
   * @param line from 1, or 0 if it is about the whole file
   */
  public MisfitException(String file, long line, String what) {
    super(what);
    this.file = file;
    this.line = line;
  }

  /** The name of the file. */
  public String file() {
    return file;
  }

  /** The line, from 1, or 0 if it is about the whole file. */
  public long line() {
    return line;
  }

  /** The place and the fault. */
  public String text() {
    String place = file + (line == 0 ? "" : ", line " + line);
    return (place.isEmpty() ? "" : place + ": ") + getMessage();
  }
}
