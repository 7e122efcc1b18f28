package dev.balsa.node.driver;

import dev.balsa.log.segments.NextSegment;
import dev.balsa.node.turns.Agent;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Preallocates the next log segment, so that the log writer does not have to wait for it. */
final class SegmentPreallocator implements Agent {
  private final NextSegment next;

  SegmentPreallocator(NextSegment next) {
    this.next = next;
  }

  /**
   * Preallocates one chunk.
   *
   * @throws UncheckedIOException if the disk fails
   */
  @Override
  public int doWork() {
    try {
      return next.preallocateChunk() ? 1 : 0;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the next log segment: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean hasWork() {
    return next.needsPreallocation();
  }

  @Override
  public long deadlineNanos() {
    return Long.MAX_VALUE;
  }

  /** Does nothing. An incomplete segment is removed at the next startup. */
  @Override
  public void close() {}
}
