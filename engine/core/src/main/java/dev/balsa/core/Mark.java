package dev.balsa.core;

/**
 * The rare protocol paths that {@link Effect.Noted} reports.
 *
 * <p>Tests use them to measure which paths a run has covered.
 */
public enum Mark {
  ACKNOWLEDGED_LATE("acknowledgement sent when the disk caught up"),
  ANSWERED_BEFORE_DISK("heartbeat answered while entries were being written"),
  APPEND_CONFLICT("append refused, the entry before it has another term"),
  APPEND_FROM_OLD_TERM("append of a past leader refused"),
  APPEND_GAP("append refused, entries before it are missing"),
  APPEND_PARTLY_KNOWN("append overlapped entries already there"),
  ANSWER_BEYOND_LOG("answer beyond the leader's log ignored"),
  CAMPAIGN_LEFT_TO_OTHERS("campaign left to others, the disk is full"),
  CAMPAIGN_PUT_OFF("campaign put off, a write hangs"),
  CAMPAIGN_WITHOUT_VOTE("campaign of a server that has no vote itself"),
  CANDIDATE_GAVE_WAY("candidate gave way to the leader of its term"),
  CHANGE_CAUGHT_UP("future voters have caught up, joint configuration begins"),
  CHANGE_IN_PART("change goes on without voters that have not caught up"),
  CHANGE_REPLACED("change replaced while its voters caught up"),
  CHANGE_TAKEN_OVER("leader goes on with a change it found"),
  CHANGE_WAITS("change waits, too few of its voters answer"),
  COLD_READ("entries for a follower asked from disk"),
  COLD_READ_EMPTY("entries for a follower are not on disk"),
  COLD_READ_LATE("entries from disk no longer wanted"),
  COMMIT_OF_OLD_TERM_HELD("majority holds only entries of past terms, commit waits"),
  CONFIGURATION_CUT("configuration cut off, the one before is in force again"),
  DEPARTED_KNOWS("removed member holds the commit of its removal"),
  DEPARTED_SILENT("removed member did not answer in time"),
  ELECTION_WITHOUT_WINNER("election ended without a majority"),
  ENTRIES_DO_NOT_FIT("entries not taken in, the disk is full"),
  /** A follower committed entries that are on its own disk and on the leader's. */
  FOLLOWER_COMMITTED_FIRST("follower commits what it and the leader have stored"),
  FOLLOWER_RESUMED("follower found, entries stream again"),
  FOLLOWER_SILENT("follower silent, entries stop streaming"),
  FOLLOWER_WINDOW_FULL("follower's window is full"),
  LEADER_DEPOSED("leader deposed by a higher term"),
  LEADER_DISK_FULL("leader stepped down, its disk is full"),
  LEADER_DISK_HANGS("leader stepped down, a write hangs"),
  LEADER_INHERITED_TAIL("leader took over entries not known to be committed"),
  LEADER_LATE("leader was held up, silence counts from now on"),
  LEADER_LEFT("leader stepped down, it has no vote any more"),
  LEADER_WAITS_FOR_DISK("leader waits for its disk, too many entries are not synced"),
  LEADER_WITHOUT_MAJORITY("leader stepped down, no majority answers"),
  LEASE_MISSING("no lease, read waits for a round"),
  /** A read was served without contacting a majority. */
  LEASE_READ("read granted by a lease"),
  LOG_DISCARDED("log discarded up to a snapshot"),
  PREFERRED("leadership goes to a member of higher priority"),
  /** A pre-vote request was ignored because there is an active leader. */
  PRE_VOTE_IGNORED("pre-vote ignored, a leader is alive"),
  /** A pre-vote request was ignored because a leader may hold a lease. */
  PRE_VOTE_IGNORED_BY_PROMISE("pre-vote ignored, another was promised the vote"),
  PRE_VOTE_OF_REMOVED("pre-vote of a removed member"),
  PRE_VOTE_REFUSED_LOG("pre-vote refused, the other log is behind"),
  PRE_VOTE_REFUSED_TERM("pre-vote refused, the other term is behind"),
  PRE_VOTE_WITHOUT_MAJORITY("pre-vote ended without a majority"),
  PROPOSAL_HELD("proposal refused, leadership is being handed over"),
  PROPOSAL_WITHOUT_SPACE("proposal refused, no majority has space"),
  READS_HELD("read waits for the first commit of the term"),
  READ_CONFIRMED_BY_FORWARDER("read confirmed by the follower that forwarded it"),
  READS_LOST("reads refused, leadership lost"),
  REFUSAL_LATE("late refusal ignored"),
  SNAPSHOT_INSTALLED("snapshot took the place of the log"),
  SNAPSHOT_KNOWN("snapshot of entries the log has, log kept"),
  SNAPSHOT_LATE("snapshot of what is committed already ignored"),
  SNAPSHOT_LOST("snapshot did not arrive, follower asked again"),
  SNAPSHOT_NEEDED("follower needs discarded entries, snapshot sent"),
  STRANGER("message from a stranger ignored"),
  TAIL_CUT("conflicting tail cut"),
  TAIL_CUT_IN_FLIGHT("conflicting tail cut while being written"),
  TIMEOUT_NOW_IGNORED("word to campaign at once ignored"),
  TIMEOUT_NOW_OBEYED("follower campaigns at once, its leader wants it"),
  /** This server started a leadership transfer. */
  TRANSFER_BEGUN("leadership transfer begun"),
  /** The transfer target became leader. */
  TRANSFER_DONE("leadership transfer done"),
  /** A server other than the transfer target became leader. */
  TRANSFER_ELSEWHERE("leadership transfer ended with a third member leading"),
  /** No new leader was known after an election timeout. */
  TRANSFER_TIMED_OUT("leadership transfer timed out"),
  VOTE_BY_TRANSFER("vote request read although a leader is alive, the leader wants it"),
  /** A vote request was ignored because there is an active leader. */
  VOTE_IGNORED("vote request ignored, a leader is alive"),
  /** A vote request was ignored because a leader may hold a lease. */
  VOTE_IGNORED_BY_PROMISE("vote request ignored, another was promised the vote"),
  VOTE_REFUSED_LOG("vote refused, the other log is behind"),
  VOTE_REFUSED_TAKEN("vote refused, already given to another"),
  /**
   * A candidate that already has this server's vote requested it again. The response may wait for
   * the disk.
   */
  VOTE_REPEATED("vote given again to the same candidate");

  private final String text;

  Mark(String text) {
    this.text = text;
  }

  /** Returns the text used in traces and reports. Recorded runs depend on these texts. */
  public String text() {
    return text;
  }
}
