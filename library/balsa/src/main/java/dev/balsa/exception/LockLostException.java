package dev.balsa.exception;

/** Thrown when a caller relies on a {@code Hold} that was lost, which another may now have. */
public final class LockLostException extends BalsaException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message names the key and the reason
   */
  public LockLostException(String message) {
    super(message, null);
  }
}
