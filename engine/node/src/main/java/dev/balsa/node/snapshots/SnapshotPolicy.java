package dev.balsa.node.snapshots;

import dev.balsa.node.SnapshotLimits;
import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Decides when a snapshot is due: after a number of bytes of applied entries, and earlier while
 * space on the volume is scarce. Used by the applier's thread.
 */
public final class SnapshotPolicy {
  /** Reports the free space of a volume. */
  public interface Volume {
    /** In bytes. */
    long freeBytes() throws IOException;
  }

  /** Checks of the free space that are skipped while no entry is applied. */
  private static final long IDLE_LOOKS = 59;

  private final SnapshotLimits limits;
  private final Volume volume;
  private final LongSupplier snapshotBytes;
  private long bytesSince;
  private long lookNanos;
  private boolean scarce;

  public SnapshotPolicy(
      SnapshotLimits limits, Volume volume, LongSupplier snapshotBytes, long nowNanos) {
    this.limits = limits;
    this.volume = volume;
    this.snapshotBytes = snapshotBytes;
    this.lookNanos = limits.space().freeBytesMin() == 0 ? Long.MAX_VALUE : nowNanos;
  }

  /** An entry was applied. */
  public void applied(long bytes) {
    bytesSince += bytes;
  }

  /** A snapshot is being taken, or was restored. */
  public void begin() {
    bytesSince = 0;
  }

  /** Whether a snapshot should be taken now. */
  public boolean isDue() {
    return bytesSince
        >= (scarce
            ? Math.min(limits.everyBytes(), limits.space().scarceBytes())
            : limits.everyBytesAfter(snapshotBytes.getAsLong()));
  }

  /** Bytes of the log to keep before a snapshot. */
  public long keptBytes() {
    return scarce ? 0 : limits.keptBytes();
  }

  /** Checks the free space if a check is due. Returns whether it did and space is scarce. */
  public boolean findsScarcity(long nowNanos) {
    if (nowNanos < lookNanos) {
      return false;
    }
    lookNanos = nowNanos + limits.space().freeCheckMillis() * 1_000_000L;
    try {
      scarce = volume.freeBytes() < limits.space().freeBytesMin();
    } catch (IOException unknown) {
      // The next write will fail with the same error and report it.
      scarce = false;
    }
    return scarce;
  }

  /** When to check the free space again. */
  public long deadlineNanos() {
    return lookNanos;
  }

  /**
   * When to check the free space again if no entry is applied until then. A log that does not grow
   * needs fewer checks.
   */
  public long idleDeadlineNanos() {
    return lookNanos == Long.MAX_VALUE
        ? Long.MAX_VALUE
        : lookNanos + IDLE_LOOKS * limits.space().freeCheckMillis() * 1_000_000L;
  }
}
