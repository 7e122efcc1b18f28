package dev.balsa.node;

import dev.balsa.core.Check;

/**
 * When snapshots are taken, and how they are written and sent (§7). Each group checks its own
 * ranges, and throws an {@link IllegalArgumentException} that names the limit, its value and its
 * range.
 *
 * @param everyBytes bytes of applied entries after which the next snapshot is taken; 1 KiB to 1
 *     TiB, standard 64 MiB. More for a large state, see {@link #everyBytesAfter}
 * @param keptBytes bytes of the log that stay when a snapshot is taken, so that followers slightly
 *     behind need no snapshot; 0 to 1 TiB, standard 16 MiB
 * @param writeBytesPerSecond highest rate at which this member writes a snapshot of its own state,
 *     so that it does not slow down writes and reads. The log grows meanwhile; 64 KiB to 1 TiB,
 *     standard 32 MiB. More for a large state, see {@link #writeBytesPerSecondAfter}
 * @param space what changes while space is scarce
 * @param sending how snapshots are sent to other members
 */
public record SnapshotLimits(
    long everyBytes, long keptBytes, long writeBytesPerSecond, Space space, Sending sending) {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long TIB = 1L << 40;

  /** Chunks that the slowest allowed rate sends before a transfer counts as stalled. */
  private static final int CHUNKS_PER_STALL = 8;

  /** From this size of a snapshot on, the limits grow with it. */
  private static final long LARGE_BYTES = 256L * MIB;

  private static final int WRITE_SECONDS_MAX = 120;

  /** Good values for most programs. */
  public static final SnapshotLimits STANDARD =
      new SnapshotLimits(
          64 * MIB,
          16 * MIB,
          32 * MIB,
          new Space(512 * MIB, MIB, 1_000),
          new Sending(256 * KIB, 4, 500, 5_000, 64 * MIB));

  /** Checks the ranges outside the groups. */
  public SnapshotLimits {
    Check.range("everyBytes", everyBytes, KIB, TIB);
    Check.range("keptBytes", keptBytes, 0, TIB);
    Check.range("writeBytesPerSecond", writeBytesPerSecond, 64 * KIB, TIB);
  }

  /**
   * What changes while space on the log's volume is scarce.
   *
   * @param freeBytesMin with less free space than this, space is scarce: the log that a snapshot
   *     replaces is deleted completely, and {@code scarceBytes} applies instead of {@code
   *     everyBytes}; 0 for never, to 1 PiB, standard 512 MiB
   * @param scarceBytes replaces a larger {@code everyBytes} while space is scarce; 1 KiB to 1 TiB,
   *     standard 1 MiB
   * @param freeCheckMillis time between two checks of the free space; 1 to 600,000, standard 1,000
   */
  public record Space(long freeBytesMin, long scarceBytes, int freeCheckMillis) {
    /** Checks all ranges. */
    public Space {
      Check.range("freeBytesMin", freeBytesMin, 0, KIB * TIB);
      Check.range("scarceBytes", scarceBytes, KIB, TIB);
      Check.range("freeCheckMillis", freeCheckMillis, 1, 600_000);
    }
  }

  /**
   * How snapshots are sent to other members.
   *
   * @param chunkBytes largest chunk of a snapshot in one message; 1 KiB to 16 MiB, standard 256 KiB
   * @param chunksInFlight full chunks, or as many bytes in shorter ones, that are sent to one
   *     follower and not yet acknowledged; 1 to 64, standard 4
   * @param resendMillis time after which an unacknowledged chunk is sent again; 1 to 60,000,
   *     standard 500
   * @param stallMillis time without progress after which a transfer is given up, to begin again
   *     when the follower answers; {@code resendMillis} to 600,000, standard 5,000
   * @param sendBytesPerSecond highest rate at which this member sends snapshots, to all followers
   *     together; at least eight chunks in {@code stallMillis}, to 1 TiB, standard 64 MiB
   */
  public record Sending(
      int chunkBytes,
      int chunksInFlight,
      int resendMillis,
      int stallMillis,
      long sendBytesPerSecond) {
    /** Checks all ranges. */
    public Sending {
      Check.range("chunkBytes", chunkBytes, KIB, 16 * MIB);
      Check.range("chunksInFlight", chunksInFlight, 1, 64);
      Check.range("resendMillis", resendMillis, 1, 60_000);
      Check.range("stallMillis", stallMillis, resendMillis, 600_000);
      long least = 1_000L * CHUNKS_PER_STALL * chunkBytes / stallMillis;
      Check.range("sendBytesPerSecond", sendBytesPerSecond, least, TIB);
    }
  }

  /**
   * The distance to the next snapshot: after one of 256 MiB or more, at least a quarter of its
   * size. So snapshots write at most about four times as much as the log.
   */
  public long everyBytesAfter(long snapshotBytes) {
    return snapshotBytes < LARGE_BYTES ? everyBytes : Math.max(everyBytes, snapshotBytes / 4);
  }

  /**
   * The rate for the next snapshot: after one of 256 MiB or more, high enough to write as much in
   * two minutes.
   */
  public long writeBytesPerSecondAfter(long snapshotBytes) {
    return snapshotBytes < LARGE_BYTES
        ? writeBytesPerSecond
        : Math.max(writeBytesPerSecond, snapshotBytes / WRITE_SECONDS_MAX);
  }

  /** Limits without a check of the free space and without limited rates. */
  public SnapshotLimits(
      long everyBytes,
      long keptBytes,
      int chunkBytes,
      int chunksInFlight,
      int resendMillis,
      int stallMillis) {
    this(
        everyBytes,
        keptBytes,
        TIB,
        new Space(0, MIB, 1_000),
        new Sending(chunkBytes, chunksInFlight, resendMillis, stallMillis, TIB));
  }

  /**
   * The same limits with another distance between snapshots and another part of the log to keep.
   */
  public SnapshotLimits withLog(long newEveryBytes, long newKeptBytes) {
    return new SnapshotLimits(newEveryBytes, newKeptBytes, writeBytesPerSecond, space, sending);
  }

  /** The same limits with other rules for scarce space. */
  public SnapshotLimits withFree(
      long newFreeBytesMin, long newScarceBytes, int newFreeCheckMillis) {
    Space newSpace = new Space(newFreeBytesMin, newScarceBytes, newFreeCheckMillis);
    return new SnapshotLimits(everyBytes, keptBytes, writeBytesPerSecond, newSpace, sending);
  }

  /** The same limits with another rate for sending. */
  public SnapshotLimits withSendBytesPerSecond(long newSendBytesPerSecond) {
    return new SnapshotLimits(
        everyBytes,
        keptBytes,
        writeBytesPerSecond,
        space,
        new Sending(
            sending.chunkBytes,
            sending.chunksInFlight,
            sending.resendMillis,
            sending.stallMillis,
            newSendBytesPerSecond));
  }

  /** The same limits with another rate for writing. */
  public SnapshotLimits withWriteBytesPerSecond(long newWriteBytesPerSecond) {
    return new SnapshotLimits(everyBytes, keptBytes, newWriteBytesPerSecond, space, sending);
  }
}
