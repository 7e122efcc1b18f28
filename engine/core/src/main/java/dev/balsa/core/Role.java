package dev.balsa.core;

import java.util.List;

/**
 * The role of a server: follower, candidate or leader (§5.1). Handlers update state, and {@link
 * #rules} acts on it at the end of each turn. A method changes the role by returning a different
 * instance. The default methods are for the roles that have no followers.
 */
sealed interface Role permits Follower, Candidate, Leader {
  RoleName name();

  /** Handles a message from the current term. */
  Role on(Message message);

  /** Applies the "Rules for Servers" of Figure 2 for this role. */
  Role rules();

  /**
   * Returns the time by which {@link #rules} must be called again. It is always in the future after
   * that call.
   */
  long deadlineNanos();

  /** Returns the election deadline to use if the server converts from this role to follower. */
  long electionDeadlineNanos();

  /** Handles entries read from disk for a follower. */
  void logRead(Event.LogRead read);

  /** Handles a snapshot received from another server, unless it is stale. */
  void snapshotReceived(SnapshotMeta meta);

  /** Handles the hint that the connection to a member has closed. */
  default void disconnected(long member) {}

  /** Handles the outcome of sending a snapshot to a follower. */
  default void snapshotSent(Event.SnapshotSent sent) {}

  /** Handles a snapshot, and returns the index after which a follower needs the entries. */
  default long neededIndex(Event.SnapshotTaken taken) {
    return Long.MAX_VALUE;
  }

  /** Returns the lowest index that a responsive follower is missing, which should stay cached. */
  default long firstMissingIndex() {
    return Long.MAX_VALUE;
  }

  /** Returns the members that have responded to this leader; empty in other roles. */
  default List<FollowerStatus> followers() {
    return List.of();
  }

  /** Called once, when the server changes to another role. */
  default void leave() {}
}
