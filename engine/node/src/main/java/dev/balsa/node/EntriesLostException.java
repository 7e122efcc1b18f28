package dev.balsa.node;

import dev.balsa.log.directory.MemberId;

/**
 * The log of this member lacks entries that the member had acknowledged as durable: the disk lost
 * them, or an old copy of the data directory was put back. The member stops and must never run on
 * this data directory again: its vote could help to elect a leader without committed entries.
 */
public final class EntriesLostException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final long matchIndex;
  private final long leader;

  /**
   * Reports the loss.
   *
   * @param member the member that lost entries
   * @param matchIndex the last entry that it had acknowledged
   * @param leader the leader that has the acknowledgement
   */
  public EntriesLostException(long member, long matchIndex, long leader) {
    super(
        "the log of member "
            + MemberId.text(member)
            + " lacks entries that it had acknowledged to member "
            + MemberId.text(leader)
            + ", up to entry "
            + matchIndex
            + ": its disk lost them, or an old copy of its data directory was put back. Never start"
            + " a member on these data again; set them aside, and add the member as a new one",
        null,
        false,
        false);
    this.matchIndex = matchIndex;
    this.leader = leader;
  }

  /** The last entry that the member had acknowledged. */
  public long matchIndex() {
    return matchIndex;
  }

  /** The leader that has the acknowledgement. */
  public long leader() {
    return leader;
  }
}
