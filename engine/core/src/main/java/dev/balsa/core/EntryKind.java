package dev.balsa.core;

/**
 * The type of a log entry. The numbers are part of the disk and wire formats and must never change.
 */
public enum EntryKind {
  /**
   * An empty entry that a leader appends at the start of its term so that it can commit entries
   * from earlier terms (§8).
   */
  NO_OP(0),
  /** A command for the state machine. */
  COMMAND(1),
  /** A {@link Configuration}, which takes effect as soon as it is appended (§6). */
  CONFIGURATION(2);

  private final int number;

  EntryKind(int number) {
    this.number = number;
  }

  /** Returns the number that identifies this kind on disk and on the wire. */
  public int number() {
    return number;
  }

  /**
   * Returns the kind with the given number.
   *
   * @throws IllegalArgumentException if the number is unknown
   */
  public static EntryKind of(int number) {
    return switch (number) {
      case 0 -> NO_OP;
      case 1 -> COMMAND;
      case 2 -> CONFIGURATION;
      default ->
          throw new IllegalArgumentException(
              "entry kind " + number + " is not supported by this version");
    };
  }
}
