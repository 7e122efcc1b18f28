package dev.balsa.exception;

/**
 * Thrown when a caller releases, reenters or acknowledges a {@code Hold} that has already ended,
 * usually because it was lost. Work that was done under the hold has taken effect, including
 * committed transactions, and may have overlapped with another holder's. Unlike after a {@link
 * LockLostException}, repeating that work is not safe.
 */
public final class HoldEndedException extends BalsaException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message names the key and the reason
   */
  public HoldEndedException(String message) {
    super(message, null);
  }
}
