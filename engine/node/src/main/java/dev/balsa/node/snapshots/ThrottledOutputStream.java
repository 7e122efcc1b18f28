package dev.balsa.node.snapshots;

import dev.balsa.node.NanoClock;
import java.io.IOException;
import java.io.OutputStream;

/**
 * A rate-limited output stream that pauses after each chunk. A slow chunk does not let later chunks
 * exceed the rate. Not thread-safe.
 */
final class ThrottledOutputStream extends OutputStream {
  /** The number of bytes between pauses. */
  static final int CHUNK_BYTES = 1 << 20;

  /** The action to run between chunks. */
  @FunctionalInterface
  interface Pause {
    /**
     * Waits until the given time, optionally doing other work.
     *
     * @param untilNanos the time on the stream's clock, which may be in the past
     * @throws IOException to abort the write
     */
    void pause(long untilNanos) throws IOException;
  }

  private final OutputStream out;
  private final long bytesPerSecond;
  private final NanoClock clock;
  private final Pause pause;
  private long begunNanos;
  private int chunkBytes;

  /**
   * Creates a stream whose first chunk starts now.
   *
   * @param out the underlying stream, which is not closed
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
      int some = Math.min(left, CHUNK_BYTES - chunkBytes);
      out.write(bytes, from, some);
      from += some;
      left -= some;
      chunkBytes += some;
      if (chunkBytes == CHUNK_BYTES) {
        endChunk();
      }
    }
  }

  private void endChunk() throws IOException {
    pause.pause(begunNanos + (long) (chunkBytes * 1e9 / bytesPerSecond));
    chunkBytes = 0;
    begunNanos = clock.nanos();
  }
}
