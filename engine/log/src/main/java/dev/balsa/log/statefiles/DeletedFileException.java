package dev.balsa.log.statefiles;

/** Thrown when an outdated {@link StateFiles} is used after one of its files was deleted. */
public final class DeletedFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception for the file with the given name. */
  public DeletedFileException(String name) {
    super("the state file " + name + " was replaced and has been deleted");
  }
}
