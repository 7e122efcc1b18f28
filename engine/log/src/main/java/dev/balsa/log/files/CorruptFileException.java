package dev.balsa.log.files;

/** Thrown when a file of a snapshot is missing, is unreadable or has wrong contents. */
public final class CorruptFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String name;

  /** Creates an exception for the file with the given name in {@link StateFiles#names}. */
  public CorruptFileException(String name, String problem) {
    super("the state file " + name + " is corrupt: " + problem);
    this.name = name;
  }

  /** Returns the file's name in {@link StateFiles#names}. */
  public String name() {
    return name;
  }
}
