package dev.balsa.node;

import dev.balsa.core.Check;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The settings for taking, writing and sending snapshots (§7). The constructors throw {@link
 * IllegalArgumentException} if a value is out of range.
 *
 * @param everyBytes the number of applied entry bytes that triggers a snapshot; 1 KiB to 1 TiB; the
 *     default is 64 MiB. Scaled up for a large state; see {@link #everyBytesAfter}
 * @param applyMillis the time spent on applying entries that triggers a snapshot, or ten times the
 *     duration of the last snapshot if that is longer; at least 1; the default is 5,000
 * @param keptBytes the number of log bytes retained after a snapshot, so that slightly lagging
 *     followers do not need a snapshot; 0 to 1 TiB; the default is 16 MiB
 * @param writeBytesPerSecond the maximum rate at which this member writes its own snapshots, which
 *     limits their impact on requests. The log keeps growing during the write; 64 KiB to 1 TiB; the
 *     default is 32 MiB. Scaled up for a large state; see {@link #writeBytesPerSecondAfter}
 * @param space the settings that apply when disk space is low
 * @param sending the settings for sending snapshots to other members
 */
@RecordBuilder
public record SnapshotLimits(
    long everyBytes,
    int applyMillis,
    long keptBytes,
    long writeBytesPerSecond,
    Space space,
    Sending sending)
    implements SnapshotLimitsBuilder.With {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long TIB = 1L << 40;

  /** The number of chunks that the lowest allowed rate must send within the stall timeout. */
  private static final int CHUNKS_PER_STALL = 8;

  /** The number of chunks in flight that keeps a local network busy. */
  private static final int LOCAL_CHUNKS_IN_FLIGHT = 4;

  /** The snapshot size above which the limits scale with the size. */
  private static final long LARGE_BYTES = 256L * MIB;

  private static final int WRITE_SECONDS_MAX = 120;

  /** The default limits. */
  public static final SnapshotLimits DEFAULT =
      new SnapshotLimits(
          /* everyBytes= */ 64 * MIB,
          /* applyMillis= */ 5_000,
          /* keptBytes= */ 16 * MIB,
          /* writeBytesPerSecond= */ 32 * MIB,
          new Space(
              /* freeBytesMin= */ 512 * MIB,
              /* lowSpaceEveryBytes= */ MIB,
              /* lowSpaceRetainedBytes= */ 256 * MIB,
              /* freeCheckMillis= */ 1_000),
          new Sending(
              /* chunkBytes= */ 256 * KIB,
              /* chunksInFlight= */ 32,
              /* resendMillis= */ 500,
              /* stallMillis= */ 5_000,
              /* sendBytesPerSecond= */ 64 * MIB));

  /** Validates the top-level limits. */
  public SnapshotLimits {
    Check.range("everyBytes", everyBytes, KIB, TIB);
    Check.range("applyMillis", applyMillis, 1, Integer.MAX_VALUE);
    Check.range("keptBytes", keptBytes, 0, TIB);
    Check.range("writeBytesPerSecond", writeBytesPerSecond, 64 * KIB, TIB);
  }

  /**
   * The settings that apply when the log's volume is low on space.
   *
   * @param freeBytesMin the free space below which space is considered low. The log that a snapshot
   *     covers is then kept only for a follower that is catching up from an earlier one, and {@code
   *     lowSpaceEveryBytes} replaces {@code everyBytes}; 0 (disabled) to 1 PiB; the default is 512
   *     MiB
   * @param lowSpaceEveryBytes the upper limit on {@code everyBytes} while space is low; 1 KiB to 1
   *     TiB; the default is 1 MiB
   * @param lowSpaceRetainedBytes the size of the log entries and replaced files that an outgoing
   *     transfer, or the catch-up after it, may retain while space is low. Beyond it, the transfer
   *     starts again from the latest snapshot; 0 to 1 TiB; the default is 256 MiB
   * @param freeCheckMillis the interval between free space checks; 1 to 600,000; the default is
   *     1,000
   */
  @RecordBuilder
  public record Space(
      long freeBytesMin, long lowSpaceEveryBytes, long lowSpaceRetainedBytes, int freeCheckMillis)
      implements SnapshotLimitsSpaceBuilder.With {
    /** Validates the limits. */
    public Space {
      Check.range("freeBytesMin", freeBytesMin, 0, KIB * TIB);
      Check.range("lowSpaceEveryBytes", lowSpaceEveryBytes, KIB, TIB);
      Check.range("lowSpaceRetainedBytes", lowSpaceRetainedBytes, 0, TIB);
      Check.range("freeCheckMillis", freeCheckMillis, 1, 600_000);
    }
  }

  /**
   * The settings for sending snapshots to other members.
   *
   * @param chunkBytes the maximum chunk size; 1 KiB to 16 MiB; the default is 256 KiB
   * @param chunksInFlight the maximum amount of unacknowledged data per follower, in full chunks; 1
   *     to 64; the default is 32. A transfer sends at most this much per round trip
   * @param resendMillis the time without a response after which the follower is asked which chunks
   *     it lacks; 1 to 60,000; the default is 500
   * @param stallMillis the time without progress after which a transfer is aborted. It restarts
   *     when the follower responds; {@code resendMillis} to 600,000; the default is 5,000
   * @param sendBytesPerSecond the maximum total send rate across all followers; eight chunks per
   *     {@code stallMillis} to 1 TiB; the default is 64 MiB
   */
  @RecordBuilder
  public record Sending(
      int chunkBytes,
      int chunksInFlight,
      int resendMillis,
      int stallMillis,
      long sendBytesPerSecond)
      implements SnapshotLimitsSendingBuilder.With {
    /** Validates the limits. */
    public Sending {
      Check.range("chunkBytes", chunkBytes, KIB, 16 * MIB);
      Check.range("chunksInFlight", chunksInFlight, 1, 64);
      Check.range("resendMillis", resendMillis, 1, 60_000);
      Check.range("stallMillis", stallMillis, resendMillis, 600_000);
      long min = 1_000L * CHUNKS_PER_STALL * chunkBytes / stallMillis;
      Check.range("sendBytesPerSecond", sendBytesPerSecond, min, TIB);
    }
  }

  /**
   * Returns the number of log bytes until the next snapshot. After a snapshot of 256 MiB or more,
   * this is at least a quarter of its size, so snapshots write at most about four times as much as
   * the log.
   */
  public long everyBytesAfter(long snapshotBytes) {
    return snapshotBytes < LARGE_BYTES ? everyBytes : Math.max(everyBytes, snapshotBytes / 4);
  }

  /**
   * Returns the write rate for the next snapshot. After a snapshot of 256 MiB or more, the rate is
   * high enough to write the same amount in two minutes.
   */
  public long writeBytesPerSecondAfter(long snapshotBytes) {
    return snapshotBytes < LARGE_BYTES
        ? writeBytesPerSecond
        : Math.max(writeBytesPerSecond, snapshotBytes / WRITE_SECONDS_MAX);
  }

  /** Creates limits with no free space check and no rate limits. */
  public SnapshotLimits(
      long everyBytes,
      long keptBytes,
      int chunkBytes,
      int chunksInFlight,
      int resendMillis,
      int stallMillis) {
    this(
        everyBytes,
        DEFAULT.applyMillis,
        keptBytes,
        TIB,
        DEFAULT.space.withFreeBytesMin(0).withLowSpaceRetainedBytes(TIB),
        new Sending(chunkBytes, chunksInFlight, resendMillis, stallMillis, TIB));
  }

  /** Returns a copy with the given snapshot interval and log retention. */
  public SnapshotLimits withLog(long newEveryBytes, long newKeptBytes) {
    return withEveryBytes(newEveryBytes).withKeptBytes(newKeptBytes);
  }

  /** Returns a copy with the given send rate. */
  public SnapshotLimits withSendBytesPerSecond(long newSendBytesPerSecond) {
    return withSending(sending.withSendBytesPerSecond(newSendBytesPerSecond));
  }

  /**
   * Returns a copy with at most the given number of bytes in flight per follower. The limit is not
   * lowered below four chunks.
   */
  public SnapshotLimits limitedTo(long windowBytes) {
    long chunks = Math.max(windowBytes / sending.chunkBytes, LOCAL_CHUNKS_IN_FLIGHT);
    return withSending(sending.withChunksInFlight((int) Math.min(sending.chunksInFlight, chunks)));
  }
}
