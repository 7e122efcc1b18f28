package dev.balsa.core;

import java.util.List;

/**
 * The role of a server (§5.1). Handlers record facts, {@link #rules} decides once in a turn; the
 * role changes by returning another object.
 */
sealed interface Role permits Follower, Candidate, Leader {
  RoleName name();

  /** Takes note of a message of the current term. */
  Role on(Message message);

  /** The box "Rules for Servers" of Figure 2, as far as it is about this role. */
  Role rules();

  /** When {@link #rules} has something to do at the latest; after them always in the future. */
  long deadlineNanos();

  /** When a follower that was in this role before has to campaign. */
  long electionDeadlineNanos();

  /** Takes in entries read from disk for a follower. */
  void logRead(Event.LogRead read);

  /** Takes in a snapshot that another server sent, if it is news. */
  void snapshotReceived(SnapshotMeta meta);

  /** Takes in that a snapshot has arrived at a follower, or has not. */
  void snapshotSent(Event.SnapshotSent sent);

  /** Entries after this index must stay in the log: a follower is about to need them. */
  long neededIndex();

  /** The first entry that a follower lacks which answers this leader; it should be in memory. */
  long lackedIndex();

  /** The members that have answered this server since it leads; empty in other roles. */
  default List<FollowerStatus> followers() {
    return List.of();
  }

  /** Called once, when another role takes over. */
  void leave();
}
