package dev.balsa.launcher.hostile;

import java.io.Serial;

/** Something did not hold that must hold in any surroundings. */
final class CaseFailed extends Exception {
  @Serial private static final long serialVersionUID = 1L;

  CaseFailed(String message) {
    super(message);
  }

  /** Fails unless the condition holds. */
  static void unless(boolean holds, String otherwise) throws CaseFailed {
    if (!holds) {
      throw new CaseFailed(otherwise);
    }
  }
}
