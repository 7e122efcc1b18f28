package dev.balsa.node.driver;

import dev.balsa.log.segments.NextSegment;
import dev.balsa.log.segments.OldSegments;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.agents.Agent;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Preallocates the next log segment, and seals and recycles old ones, so that the log writer does
 * not have to wait for their syncs.
 */
final class SegmentPreallocator implements Agent {
  private final NextSegment next;
  private final OldSegments old;

  SegmentPreallocator(SegmentedLog log) {
    this.next = log.nextSegment();
    this.old = log.oldSegments();
  }

  /**
   * Seals or recycles one segment, which may provide the next file, and preallocates one chunk.
   *
   * @throws UncheckedIOException if the disk fails
   */
  @Override
  public int doWork() {
    try {
      boolean oldAdvanced = old.step();
      boolean nextAdvanced = next.preallocateChunk();
      return (oldAdvanced ? 1 : 0) + (nextAdvanced ? 1 : 0);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a log segment: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean hasWork() {
    return old.hasWork() || next.needsPreallocation();
  }

  @Override
  public long deadlineNanos() {
    return Long.MAX_VALUE;
  }

  /** Does nothing. The next startup completes or removes what is unfinished. */
  @Override
  public void close() {}
}
