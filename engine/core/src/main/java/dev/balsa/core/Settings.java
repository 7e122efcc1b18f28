package dev.balsa.core;

/**
 * The timeouts and limits of the core, validated on construction.
 *
 * @param electionTimeoutMillis the minimum election timeout; each timeout is chosen randomly
 *     between this value and twice this value (§5.2). 10 to 60,000; the default is 400
 * @param heartbeatMillis the heartbeat interval. 1 to one third of the election timeout; the
 *     default is 80
 * @param commandBytesMax the maximum size of a command. 1 byte to 64 MiB; the default is 1.5 MiB
 * @param appendBytesMax the maximum size of the entries in one AppendEntries, though a single entry
 *     is always allowed. 1 KiB to 64 MiB; the default is 1 MiB
 * @param windowBytesMax the maximum size of the unacknowledged entries per follower. {@code
 *     appendBytesMax} to 1 GiB; the default is 8 MiB
 * @param uncommittedBytesMax the size of uncommitted entries above which the leader rejects
 *     proposals. {@code commandBytesMax} to 4 GiB; the default is 64 MiB
 * @param recentBytesMax the maximum size of the entries cached for lagging followers; 1/64 of it is
 *     used if no follower lags. {@code appendBytesMax} to 4 GiB; the default is 64 MiB
 * @param readsMax the maximum number of reads awaiting confirmation. 1 to 1,000,000; the default is
 *     100,000
 * @param priority this member's leadership priority. 1 to {@value #PRIORITY_MAX}; the default is
 *     {@value #PRIORITY_MAX}. A member with a lower priority has a longer election timeout and
 *     transfers leadership to an up-to-date member with a higher one, but can still be elected
 * @param unsyncedBytesMax the size of the entries that are not yet on a leader's own disk, above
 *     which it waits for that disk before it applies committed entries (dissertation §10.2.1). 0 to
 *     1 GiB; the default is 8 MiB. With 0, it always waits
 * @param promptCommitsMax the most commits in a row that a leader reports to all followers
 *     immediately, before it tests whether its next entries would carry them in time. 0 to
 *     1,000,000; the default is 255. With 0, each commit waits for them for up to 1 ms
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
    long unsyncedBytesMax,
    int promptCommitsMax) {
  /** The highest priority, which is also the default. */
  public static final int PRIORITY_MAX = 10;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** The default settings, which suit a single data center. */
  public static final Settings DEFAULT =
      new Settings(
          /* electionTimeoutMillis= */ 400,
          /* heartbeatMillis= */ 80,
          /* commandBytesMax= */ 1536 * KIB,
          /* appendBytesMax= */ MIB,
          /* windowBytesMax= */ 8 * MIB,
          /* uncommittedBytesMax= */ 64 * MIB,
          /* recentBytesMax= */ 64 * MIB,
          /* readsMax= */ 100_000,
          PRIORITY_MAX,
          /* unsyncedBytesMax= */ 8 * MIB,
          /* promptCommitsMax= */ 255);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range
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
    Check.range("priority", priority, 1, PRIORITY_MAX);
    Check.range("unsyncedBytesMax", unsyncedBytesMax, 0, GIB);
    Check.range("promptCommitsMax", promptCommitsMax, 0, 1_000_000);
  }

  /**
   * Creates settings that follow Figure 2: the default priority, and a leader that applies only
   * what is on its own disk and piggybacks its commit index.
   */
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
        0,
        0);
  }

  /** Returns a copy with the given priority. */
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
        unsyncedBytesMax,
        promptCommitsMax);
  }

  /** Returns a copy with the given {@link #unsyncedBytesMax}. */
  public Settings withUnsyncedBytes(long newUnsyncedBytesMax) {
    return withShortcuts(newUnsyncedBytesMax, promptCommitsMax);
  }

  /** Returns a copy with the given {@link #promptCommitsMax}. */
  public Settings withPromptCommits(int newPromptCommitsMax) {
    return withShortcuts(unsyncedBytesMax, newPromptCommitsMax);
  }

  private Settings withShortcuts(long unsynced, int prompt) {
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
        unsynced,
        prompt);
  }

  /** Returns a copy with the given maximum sizes of a command and of the uncommitted entries. */
  public Settings withCommandBytes(int newCommandBytesMax, long newUncommittedBytesMax) {
    return withSizes(newCommandBytesMax, windowBytesMax, newUncommittedBytesMax, recentBytesMax);
  }

  /** Returns a copy whose queues and whose cache of recent entries are at most the given sizes. */
  public Settings limitedTo(long queueBytes, long cacheBytes) {
    return withSizes(
            commandBytesMax,
            Math.min(windowBytesMax, queueBytes),
            Math.min(uncommittedBytesMax, queueBytes),
            Math.min(recentBytesMax, cacheBytes))
        .withUnsyncedBytes(Math.min(unsyncedBytesMax, cacheBytes));
  }

  private Settings withSizes(int command, long window, long uncommitted, long recent) {
    return new Settings(
        electionTimeoutMillis,
        heartbeatMillis,
        command,
        appendBytesMax,
        window,
        uncommitted,
        recent,
        readsMax,
        priority,
        unsyncedBytesMax,
        promptCommitsMax);
  }

  /** Returns a copy with the given election timeout and heartbeat interval. */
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
        unsyncedBytesMax,
        promptCommitsMax);
  }
}
