package dev.balsa.core;

/**
 * The state, other than the log, that must survive a crash (Figure 2, State: persistent state on
 * all servers).
 *
 * @param term currentTerm; 0 before the first election
 * @param votedFor the candidate that received the vote in that term, or {@link #NONE}
 */
public record HardState(long term, long votedFor) {
  /** The ID that means "no member". Valid member IDs are greater. */
  public static final long NONE = 0;

  /** The state of a server that has never participated in an election. */
  public static final HardState INITIAL = new HardState(0, NONE);
}
