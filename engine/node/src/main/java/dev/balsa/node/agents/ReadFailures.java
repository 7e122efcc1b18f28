package dev.balsa.node.agents;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.UnsupportedFormatException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/**
 * Decides whether an agent may try a failed read again. An I/O error is not evidence of corruption,
 * and often ends within seconds. If it lasts, the member stops, so that another one can lead and
 * send the data. Not thread-safe.
 */
public final class ReadFailures {
  private static final long FAILING_NANOS_MAX = 60_000_000_000L;

  /** The time without a failure after which the disk has recovered. */
  private static final long RECOVERY_NANOS = 10_000_000_000L;

  private static final System.Logger LOGGER = AsyncLogger.of(ReadFailures.class);

  private long firstNanos;
  private long recoveredNanos = Long.MIN_VALUE;

  /** Returns whether a read failed without showing that the data is wrong or missing. */
  public static boolean mayBeTransient(IOException failure) {
    return !(failure instanceof CorruptLogException
        || failure instanceof CorruptSnapshotException
        || failure instanceof UnsupportedFormatException
        || failure instanceof NoSuchFileException);
  }

  /**
   * Records a failed read, and returns normally if it should be tried again later.
   *
   * @param what the data that was being read
   * @throws IOException the given failure, if it cannot be transient or reads keep failing
   */
  public void tolerate(String what, IOException failure, long nowNanos) throws IOException {
    boolean isFirst = nowNanos >= recoveredNanos;
    firstNanos = isFirst ? nowNanos : firstNanos;
    recoveredNanos = nowNanos + RECOVERY_NANOS;
    if (!mayBeTransient(failure) || nowNanos - firstNanos >= FAILING_NANOS_MAX) {
      throw failure;
    }
    if (isFirst) {
      LOGGER.log(System.Logger.Level.WARNING, "cannot read " + what + "; retrying: " + failure);
    }
  }
}
