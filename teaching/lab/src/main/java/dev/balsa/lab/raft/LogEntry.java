package dev.balsa.lab.raft;

import java.util.Objects;

/**
 * An entry in the log (§5.3).
 *
 * @param term the term in which a leader received the command
 * @param command the client's command, or the empty string for a no-op entry
 */
public record LogEntry(int term, String command) {
  /**
   * Creates an entry.
   *
   * @throws NullPointerException if the command is null; use {@link #noOp} instead
   */
  public LogEntry {
    Objects.requireNonNull(command, "the command is null; use LogEntry.noOp for a no-op entry");
  }

  /** Returns an entry without a command, which a new leader may append (§8). This is optional. */
  public static LogEntry noOp(int term) {
    return new LogEntry(term, "");
  }

  /** Returns whether this entry has no command. */
  public boolean isNoOp() {
    return command.isEmpty();
  }
}
