package dev.balsa.node.snapshots;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.segments.LogScrub;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotFiles;
import dev.balsa.log.statefiles.FileScrub;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.agents.ReadFailures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Rereads durable data at a limited rate to detect corruption: the log, the snapshot, and then its
 * state files. Runs on the snapshotter, so it never delays requests.
 */
public final class Scrubber {
  private static final System.Logger LOGGER = AsyncLogger.of(Scrubber.class);

  private final LogScrub scrub;
  private final SnapshotFiles files;
  private final FileScrub fileScrub;
  private final ScrubLimits limits;
  private boolean readingFiles;
  private long roundNanos;
  private long nextNanos;

  public Scrubber(SegmentedLog log, ScrubLimits limits, long nowNanos) {
    this.scrub = log.scrub();
    this.files = log.snapshots().files();
    this.fileScrub = files.scrub();
    this.limits = limits;
    this.nextNanos =
        limits.bytesPerSecond() == 0
            ? Long.MAX_VALUE
            : nowNanos + limits.roundMillis() * 1_000_000L;
  }

  /**
   * Reads the next chunk if it is due.
   *
   * @return 0 if no read was due
   * @throws UncheckedIOException if data that the log needs is corrupt
   */
  public int step(long nowNanos) throws IOException {
    if (nowNanos < nextNanos) {
      return 0;
    }
    if (isBetweenRounds()) {
      roundNanos = nowNanos + limits.roundMillis() * 1_000_000L;
    }
    int read = readingFiles ? readFiles() : readLog();
    nextNanos = nowNanos + (long) (read * 1e9 / limits.bytesPerSecond());
    if (isBetweenRounds()) {
      nextNanos = Math.max(nextNanos, roundNanos);
    }
    return 1;
  }

  private boolean isBetweenRounds() {
    return scrub.isBetweenRounds() && !readingFiles;
  }

  private void readList() throws IOException {
    try {
      if (!files.scrubList()) {
        LOGGER.log(System.Logger.Level.WARNING, "rewrote the corrupt list of state files");
      }
    } catch (DiskFullException full) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "the list of state files is corrupt, and there is no space to rewrite it");
    }
  }

  private int readFiles() {
    int read = fileScrub.step(files.list(), ByteBuffer.allocate(LogScrub.BUFFER_BYTES));
    readingFiles = read >= 0;
    return Math.max(read, 0);
  }

  private int readLog() throws IOException {
    int read = 0;
    try {
      read = scrub.step(LogScrub.BUFFER_BYTES);
    } catch (CorruptLogException corruption) {
      throw new UncheckedIOException(
          "scrubbing found corrupt data: " + corruption.getMessage(), corruption);
    } catch (CorruptSnapshotException unneeded) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "a snapshot is corrupt; the log still has all of its entries, and the next "
              + "snapshot will replace it: "
              + unneeded.getMessage());
    } catch (IOException e) {
      if (!ReadFailures.mayBeTransient(e)) {
        throw e;
      }
      LOGGER.log(
          System.Logger.Level.WARNING,
          "cannot scrub a file of the log; the next round reads it again: " + e);
      scrub.skipFile();
    }
    if (scrub.isBetweenRounds()) {
      readList();
      readingFiles = !files.list().files().isEmpty();
    }
    return read;
  }

  /** Returns the time at which the next read is due. */
  public long deadlineNanos() {
    return nextNanos;
  }

  public void close() throws IOException {
    scrub.close();
  }
}
