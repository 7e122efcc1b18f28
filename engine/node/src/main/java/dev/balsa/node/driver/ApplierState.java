package dev.balsa.node.driver;

/**
 * What the applier may do. It is in the first of these states whose description holds. The state is
 * derived whenever it is needed, and never stored. For the exits of each state, see
 * docs/design/store.md#states-of-the-applier.
 *
 * <p>Suppose that a spill cannot read a table. The snapshot fails, the store and the log stay as
 * they were, and {@code Repair} starts on that table. The applier returns from {@code SPILLING} to
 * {@code READY}, keeps applying commands that do not need the table, and starts another snapshot
 * after a second. If spills keep failing, changes accumulate until it pauses. A pause after such a
 * failure counts as a failed read of the applier itself. It then backs off between attempts,
 * rejects an operator's requests for a snapshot, and has priority zero until a remedy works.
 *
 * <p>If a table cannot be read while a snapshot is restored, at startup or later, the applier
 * alternates between {@code BACKING_OFF} and {@code RESTORING}. No job runs, so no table can be
 * rebuilt: either a later read succeeds, or the repair fetches another snapshot. In both cases, a
 * spill and a restore, the only member of a cluster stops once its applier has been blocked by
 * wrong contents for a second.
 */
enum ApplierState {
  /** A repair is fetching a snapshot, which must include every entry that has been applied. */
  FETCHING_SNAPSHOT,

  /** A file or the log could not be read, and the delay before the next attempt has not passed. */
  BACKING_OFF,

  /** The state machine is unusable until a snapshot has been restored. */
  RESTORING,

  /**
   * A command has stopped at an unreadable file. Its client session may already have changed, so
   * the command must be repeated first, even if a pause is due. A snapshot is attempted only if the
   * repair has no other remedy.
   */
  REPEATING_COMMAND,

  /** The restored snapshot is ahead of the commit index, up to which the core accepts snapshots. */
  AHEAD_OF_COMMIT,

  /** The state machine has asked for a pause, and a spill is running. */
  PAUSED_FOR_SPILL,

  /** The state machine has asked for a pause, which a new spill or a merge must end. */
  PAUSED,

  /** A spill is running. Only one runs at a time, and every snapshot may need one. */
  SPILLING,

  /** Nothing restricts the applier. */
  READY;

  /** Returns whether the applier may use the state machine, and start jobs. */
  boolean mayAdvance() {
    return this != FETCHING_SNAPSHOT && this != BACKING_OFF && this != RESTORING;
  }

  boolean mayApply() {
    return switch (this) {
      case REPEATING_COMMAND, SPILLING, READY -> true;
      case FETCHING_SNAPSHOT, BACKING_OFF, RESTORING, AHEAD_OF_COMMIT, PAUSED_FOR_SPILL, PAUSED ->
          false;
    };
  }

  boolean mayTakeSnapshot() {
    return this == PAUSED || this == READY;
  }
}
