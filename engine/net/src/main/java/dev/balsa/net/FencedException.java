package dev.balsa.net;

/** Thrown when a member must stop because its data directory can no longer be trusted. */
public final class FencedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean directoryGone;

  FencedException(String message, boolean directoryGone) {
    super(message);
    this.directoryGone = directoryGone;
  }

  /**
   * Returns true if the directory was deleted, renamed, or unmounted, and false if it was fenced
   * permanently.
   */
  public boolean isDirectoryGone() {
    return directoryGone;
  }
}
