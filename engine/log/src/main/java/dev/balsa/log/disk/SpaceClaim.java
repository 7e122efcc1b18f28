package dev.balsa.log.disk;

import dev.balsa.log.DiskFullException;
import java.io.IOException;

/** Lets the writer of a snapshot or its files take the space that the log has preallocated. */
public final class SpaceClaim {
  /** Disk space that the log has preallocated and can release. */
  public interface SpareSpace {
    /** Deletes the spare segments and, if requested, the reserve file. */
    void release(boolean includingReserve) throws IOException;
  }

  /** A disk operation that needs space, and may be repeated if the disk is full. */
  public interface Allocation<T> {
    /** Performs the operation. */
    T run() throws IOException;
  }

  private final SpareSpace spares;
  private final boolean mayUseReserve;
  private volatile boolean usingReserve;

  /** Creates a claim that deletes the reserve file as a last resort, if it may. */
  public SpaceClaim(SpareSpace spares, boolean mayUseReserve) {
    this.spares = spares;
    this.mayUseReserve = mayUseReserve;
  }

  /** Returns a claim for a disk without a log. */
  public static SpaceClaim none() {
    return new SpaceClaim(includingReserve -> {}, false);
  }

  /**
   * Runs the operation, releasing spare space as needed.
   *
   * @throws DiskFullException if that space does not suffice
   */
  public <T> T allocate(Allocation<T> allocation) throws IOException {
    try {
      return allocation.run();
    } catch (DiskFullException full) {
      spares.release(false);
    }
    try {
      return allocation.run();
    } catch (DiskFullException full) {
      if (!mayUseReserve) {
        throw full;
      }
    }
    usingReserve = true;
    spares.release(true);
    return allocation.run();
  }

  /** Returns whether this claim has deleted the reserve file. Thread-safe. */
  public boolean isUsingReserve() {
    return usingReserve;
  }
}
