package dev.balsa.node.snapshots;

import dev.balsa.node.NanoClock;
import java.io.IOException;
import java.io.OutputStream;

/**
 * An output stream with a limited rate: after each piece it pauses until the piece has taken its
 * time. A piece that took too long does not make the next ones faster. For one thread.
 */
final class ThrottledOutputStream extends OutputStream {
  /** Bytes between two pauses. */
  static final int PIECE_BYTES = 1 << 20;

  /** The work between two pieces. */
  @FunctionalInterface
  interface Pause {
    /**
     * Waits, perhaps with useful work.
     *
     * @param untilNanos by the clock; may be in the past
     * @throws IOException to stop the writing
     */
    void pause(long untilNanos) throws IOException;
  }

  private final OutputStream out;
  private final long bytesPerSecond;
  private final NanoClock clock;
  private final Pause pause;
  private long begunNanos;
  private int pieceBytes;

  /**
   * Begins now.
   *
   * @param out stays open
   */
  ThrottledOutputStream(OutputStream out, long bytesPerSecond, NanoClock clock, Pause pause) {
    this.out = out;
    this.bytesPerSecond = bytesPerSecond;
    this.clock = clock;
    this.pause = pause;
    this.begunNanos = clock.nanos();
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int from = offset;
    int left = length;
    while (left > 0) {
      int some = Math.min(left, PIECE_BYTES - pieceBytes);
      out.write(bytes, from, some);
      from += some;
      left -= some;
      pieceBytes += some;
      if (pieceBytes == PIECE_BYTES) {
        endPiece();
      }
    }
  }

  private void endPiece() throws IOException {
    pause.pause(begunNanos + (long) (pieceBytes * 1e9 / bytesPerSecond));
    pieceBytes = 0;
    begunNanos = clock.nanos();
  }
}
