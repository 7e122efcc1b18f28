package dev.balsa.core;

/**
 * The rare protocol paths that {@link Effect.Noted} reports.
 *
 * <p>Tests use them to measure which paths a run has covered.
 */
public enum RarePath {
  ACKNOWLEDGED_LATE("acknowledgment sent after the sync"),
  RESPONDED_BEFORE_DISK("heartbeat acknowledged during a write"),
  APPEND_CONFLICT("append rejected, the previous entry has a different term"),
  APPEND_FROM_OLD_TERM("append from an earlier term rejected"),
  APPEND_GAP("append rejected, the previous entry is missing"),
  APPEND_PARTLY_KNOWN("append overlapped existing entries"),
  RESPONSE_BEYOND_LOG("response beyond the leader's log ignored"),
  CAMPAIGN_LEFT_TO_OTHERS("election skipped, the disk is full"),
  CAMPAIGN_POSTPONED("election postponed, a write is stalled"),
  CAMPAIGN_WITHOUT_VOTE("election started by a non-voter"),
  CANDIDATE_STEPPED_DOWN("candidate stepped down for the leader of its term"),
  CHANGE_CAUGHT_UP("new voters caught up, joint consensus begins"),
  CHANGE_REPLACED("change replaced while its voters caught up"),
  CHANGE_TAKEN_OVER("leader resumed a change in progress"),
  CHANGE_WAITS("change waits, too few of its voters respond"),
  COLD_READ("entries for a follower requested from disk"),
  COLD_READ_EMPTY("entries for a follower are not on disk"),
  COLD_READ_LATE("entries from disk no longer needed"),
  COMMIT_OF_OLD_TERM_HELD("commit waits, the majority has only entries of earlier terms"),
  CONFIGURATION_TRUNCATED("configuration truncated, the previous one restored"),
  DEPARTED_KNOWS("removed member learned of its removal"),
  DEPARTED_SILENT("removed member did not respond in time"),
  ELECTION_WITHOUT_WINNER("election ended without a majority"),
  ENTRIES_DO_NOT_FIT("entries not appended, the disk is full"),
  /** A follower committed entries that are on its own disk and on the leader's. */
  FOLLOWER_COMMITTED_FIRST("follower commits what it and the leader have stored"),
  FOLLOWER_RESUMED("follower matched, pipelining resumed"),
  FOLLOWER_SILENT("follower unresponsive, pipelining paused"),
  FOLLOWER_WINDOW_FULL("follower's window is full"),
  LEADER_DEPOSED("leader deposed by a higher term"),
  LEADER_DISK_FULL("leader stepped down, its disk is full"),
  LEADER_DISK_HANGS("leader stepped down, a write is stalled"),
  LEADER_INHERITED_TAIL("leader inherited entries not known to be committed"),
  LEADER_LATE("leader was paused, quorum check restarted"),
  LEADER_LEFT("leader stepped down, it is no longer a voter"),
  LEADER_WAITS_FOR_DISK("leader waits for its disk, too many entries are not synced"),
  LEADER_WITHOUT_MAJORITY("leader stepped down, no majority responds"),
  LOG_DISCARDED("log discarded up to a snapshot"),
  PREFERRED("leadership goes to a member of higher priority"),
  /** A pre-vote request was ignored because there is an active leader. */
  PRE_VOTE_IGNORED("pre-vote ignored, a leader is alive"),
  PRE_VOTE_OF_REMOVED("pre-vote of a removed member"),
  PRE_VOTE_REJECTED_LOG("pre-vote rejected, the candidate's log is behind"),
  PRE_VOTE_REJECTED_TERM("pre-vote rejected, the candidate's term is behind"),
  PRE_VOTE_WITHOUT_MAJORITY("pre-vote ended without a majority"),
  PROPOSAL_HELD("proposal rejected, a leadership transfer is in progress"),
  PROPOSAL_WITHOUT_SPACE("proposal rejected, no majority has space"),
  READS_HELD("read waits for the first commit of the term"),
  READ_CONFIRMED_BY_FORWARDER("read confirmed by the follower that forwarded it"),
  READS_LOST("reads rejected, leadership lost"),
  REJECTION_LATE("stale rejection ignored"),
  SNAPSHOT_INSTALLED("snapshot replaced the log"),
  SNAPSHOT_KNOWN("snapshot matches the log, log retained"),
  SNAPSHOT_LATE("snapshot of committed entries ignored"),
  SNAPSHOT_LOST("snapshot did not arrive, follower probed again"),
  SNAPSHOT_NEEDED("follower needs discarded entries, snapshot sent"),
  NON_MEMBER("message from a non-member ignored"),
  TAIL_TRUNCATED("conflicting entries truncated"),
  TAIL_TRUNCATED_IN_FLIGHT("conflicting entries truncated during their write"),
  TIMEOUT_NOW_IGNORED("timeout-now request ignored"),
  TIMEOUT_NOW_OBEYED("timeout-now request started an election"),
  /** This server started a leadership transfer. */
  TRANSFER_BEGUN("leadership transfer started"),
  /** The transfer target became leader. */
  TRANSFER_DONE("leadership transfer done"),
  /** A server other than the transfer target became leader. */
  TRANSFER_ELSEWHERE("leadership transfer ended with a third member leading"),
  /** No new leader was known after an election timeout. */
  TRANSFER_TIMED_OUT("leadership transfer timed out"),
  VOTE_BY_TRANSFER("vote request handled for a leadership transfer"),
  /** A vote request was ignored because there is an active leader. */
  VOTE_IGNORED("vote request ignored, a leader is alive"),
  VOTE_REJECTED_LOG("vote rejected, the candidate's log is behind"),
  VOTE_REJECTED_TAKEN("vote rejected, already granted to another candidate"),
  /**
   * A candidate that already has this server's vote requested it again. The response may wait for
   * the disk.
   */
  VOTE_REPEATED("vote granted again to the same candidate");

  private final String text;

  RarePath(String text) {
    this.text = text;
  }

  /** Returns the text used in traces and reports. Recorded runs depend on these texts. */
  public String text() {
    return text;
  }
}
