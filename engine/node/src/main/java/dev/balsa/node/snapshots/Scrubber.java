package dev.balsa.node.snapshots;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.DamagedSnapshotException;
import dev.balsa.log.segments.Scrub;
import dev.balsa.node.ScrubLimits;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Reads durable data again, slowly, to find rot. The snapshotter turns it, so no request waits for
 * it.
 */
public final class Scrubber {
  private static final System.Logger LOGGER = AsyncLogger.of(Scrubber.class);

  private final Scrub scrub;
  private final ScrubLimits limits;
  private long roundNanos;
  private long nextNanos;

  public Scrubber(Scrub scrub, ScrubLimits limits, long nowNanos) {
    this.scrub = scrub;
    this.limits = limits;
    this.nextNanos =
        limits.bytesPerSecond() == 0
            ? Long.MAX_VALUE
            : nowNanos + limits.roundMillis() * 1_000_000L;
  }

  /**
   * Reads the next piece if it is due.
   *
   * @return 0 if it was not
   * @throws UncheckedIOException if data that the log needs has changed
   */
  public int goOn(long nowNanos) throws IOException {
    if (nowNanos < nextNanos) {
      return 0;
    }
    if (scrub.isBetweenRounds()) {
      roundNanos = nowNanos + limits.roundMillis() * 1_000_000L;
    }
    int read = 0;
    try {
      read = scrub.step(Scrub.BUFFER_BYTES);
    } catch (DamagedLogException damage) {
      throw new UncheckedIOException(
          "the check of durable data found damage: " + damage.getMessage(), damage);
    } catch (DamagedSnapshotException unneeded) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "a snapshot is damaged; the log still has all of its entries, and the next snapshot"
              + " replaces it: "
              + unneeded.getMessage());
    }
    nextNanos = nowNanos + (long) (read * 1e9 / limits.bytesPerSecond());
    if (scrub.isBetweenRounds()) {
      nextNanos = Math.max(nextNanos, roundNanos);
    }
    return 1;
  }

  /** When the next piece is due. */
  public long deadlineNanos() {
    return nextNanos;
  }

  public void close() throws IOException {
    scrub.close();
  }
}
