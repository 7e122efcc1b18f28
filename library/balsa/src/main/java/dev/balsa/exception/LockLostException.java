package dev.balsa.exception;

import dev.balsa.recipes.Hold;

/** The program relied on a {@link Hold} that had ended. Another program may have it now. */
public final class LockLostException extends BalsaException {
  private static final long serialVersionUID = 1;

  /** With a message that names the key and the reason. */
  public LockLostException(String message) {
    super(message, null);
  }
}
