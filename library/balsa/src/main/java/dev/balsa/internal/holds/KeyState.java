package dev.balsa.internal.holds;

/** The states of a {@link LeasedKey}, which the essay of this package describes. */
enum KeyState {
  CREATING,
  WAITING,
  HELD,
  RELEASING,
  CLOSED,
  LOST;

  boolean isOpen() {
    return this != CLOSED && this != LOST;
  }

  /**
   * Returns the next state.
   *
   * @throws IllegalStateException if it cannot follow this one
   */
  KeyState to(KeyState next) {
    boolean isAllowed =
        switch (this) {
          case CREATING -> next == WAITING || !next.isOpen();
          case WAITING -> next == HELD || !next.isOpen();
          case HELD, RELEASING -> next == RELEASING || !next.isOpen();
          case LOST -> next == CLOSED;
          case CLOSED -> false;
        };
    if (!isAllowed) {
      throw new IllegalStateException("a key cannot go from " + this + " to " + next);
    }
    return next;
  }
}
