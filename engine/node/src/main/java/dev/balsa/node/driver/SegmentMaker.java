package dev.balsa.node.driver;

import dev.balsa.log.segments.NextSegment;
import dev.balsa.node.turns.Agent;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Prepares the next segment of the log, so that the log writer does not wait for it. */
final class SegmentMaker implements Agent {
  private final NextSegment next;

  SegmentMaker(NextSegment next) {
    this.next = next;
  }

  /**
   * Prepares one piece.
   *
   * @throws UncheckedIOException if the disk fails
   */
  @Override
  public int doWork() {
    try {
      return next.makePiece() ? 1 : 0;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the next segment of the log cannot be made: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean hasMail() {
    return next.isWanted();
  }

  @Override
  public long deadlineNanos() {
    return Long.MAX_VALUE;
  }

  /** Does nothing: the next start removes an incomplete segment. */
  @Override
  public void close() {}
}
