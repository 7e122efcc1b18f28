package dev.balsa.core;

/**
 * Every timeout and bound of the core, checked once.
 *
 * @param electionTimeoutMillis least time without a leader before an election; each wait is drawn
 *     between this and twice this (§5.2); 10 to 60,000, standard 400
 * @param heartbeatMillis time between heartbeats of a leader; 1 to a third of the election timeout,
 *     standard 80
 * @param commandBytesMax largest command a client may propose; 1 to 64 MiB, standard 1.5 MiB
 * @param appendBytesMax entries in one AppendEntries stop before this, except that one entry always
 *     fits; 1 KiB to 64 MiB, standard 1 MiB
 * @param windowBytesMax entries sent to one follower and not yet acknowledged; {@code
 *     appendBytesMax} to 1 GiB, standard 8 MiB
 * @param uncommittedBytesMax entries a leader holds uncommitted before it refuses proposals; {@code
 *     commandBytesMax} to 4 GiB, standard 64 MiB
 * @param recentBytesMax recent entries kept in memory for followers that lack them, and a 64th of
 *     that if none does; {@code appendBytesMax} to 4 GiB, standard 64 MiB
 * @param readsMax reads waiting for confirmation; 1 to 1,000,000, standard 100,000
 * @param priority how much this member should lead, 0 to {@value #PRIORITY_MAX}, standard {@value
 *     #PRIORITY_MAX}. A lower one waits longer before it campaigns, and hands leadership over to a
 *     higher one that keeps up; each may be elected when the others cannot
 * @param leaseDriftPermille by how many thousandths the rate of any member's clock may be off, 1 to
 *     {@value #LEASE_DRIFT_PERMILLE_MAX}, for leaders to give leases; 0, the standard, for none.
 *     Must be true: a clock that is off by more may make reads by lease stale
 */
public record Settings(
    int electionTimeoutMillis,
    int heartbeatMillis,
    int commandBytesMax,
    int appendBytesMax,
    long windowBytesMax,
    long uncommittedBytesMax,
    long recentBytesMax,
    int readsMax,
    int priority,
    int leaseDriftPermille) {
  /** The priority of a member unless told otherwise. */
  public static final int PRIORITY_MAX = 10;

  /** Beyond this a clock is broken. */
  public static final int LEASE_DRIFT_PERMILLE_MAX = 500;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** Fit for machines in one building. */
  public static final Settings STANDARD =
      new Settings(400, 80, 1536 * KIB, MIB, 8 * MIB, 64 * MIB, 64 * MIB, 100_000);

  /**
   * Checks every bound.
   *
   * @throws IllegalArgumentException naming the setting, its value and its range
   */
  public Settings {
    Check.range("electionTimeoutMillis", electionTimeoutMillis, 10, 60_000);
    Check.range("heartbeatMillis", heartbeatMillis, 1, electionTimeoutMillis / 3);
    Check.range("commandBytesMax", commandBytesMax, 1, 64 * MIB);
    Check.range("appendBytesMax", appendBytesMax, KIB, 64 * MIB);
    Check.range("windowBytesMax", windowBytesMax, appendBytesMax, GIB);
    Check.range("uncommittedBytesMax", uncommittedBytesMax, commandBytesMax, 4 * GIB);
    Check.range("recentBytesMax", recentBytesMax, appendBytesMax, 4 * GIB);
    Check.range("readsMax", readsMax, 1, 1_000_000);
    Check.range("priority", priority, 0, PRIORITY_MAX);
    Check.range("leaseDriftPermille", leaseDriftPermille, 0, LEASE_DRIFT_PERMILLE_MAX);
  }

  /** A member that should lead as much as any, and gives no leases. */
  public Settings(
      int electionTimeoutMillis,
      int heartbeatMillis,
      int commandBytesMax,
      int appendBytesMax,
      long windowBytesMax,
      long uncommittedBytesMax,
      long recentBytesMax,
      int readsMax) {
    this(
        electionTimeoutMillis,
        heartbeatMillis,
        commandBytesMax,
        appendBytesMax,
        windowBytesMax,
        uncommittedBytesMax,
        recentBytesMax,
        readsMax,
        PRIORITY_MAX,
        0);
  }

  /** Whether leaders give leases. */
  public boolean leases() {
    return leaseDriftPermille > 0;
  }

  /** The same settings with another priority. */
  public Settings withPriority(int newPriority) {
    return new Settings(
        electionTimeoutMillis,
        heartbeatMillis,
        commandBytesMax,
        appendBytesMax,
        windowBytesMax,
        uncommittedBytesMax,
        recentBytesMax,
        readsMax,
        newPriority,
        leaseDriftPermille);
  }

  /** The same settings with leases, or with 0 without. */
  public Settings withLeases(int driftPermille) {
    return new Settings(
        electionTimeoutMillis,
        heartbeatMillis,
        commandBytesMax,
        appendBytesMax,
        windowBytesMax,
        uncommittedBytesMax,
        recentBytesMax,
        readsMax,
        priority,
        driftPermille);
  }

  /** The same settings with other times. */
  public Settings withTimes(int newElectionTimeoutMillis, int newHeartbeatMillis) {
    return new Settings(
        newElectionTimeoutMillis,
        newHeartbeatMillis,
        commandBytesMax,
        appendBytesMax,
        windowBytesMax,
        uncommittedBytesMax,
        recentBytesMax,
        readsMax,
        priority,
        leaseDriftPermille);
  }
}
