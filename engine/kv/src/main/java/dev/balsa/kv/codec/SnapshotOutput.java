package dev.balsa.kv.codec;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/** Writes to a stream through a buffer and computes a checksum of all bytes. */
public final class SnapshotOutput {
  /** The size of the buffer, in bytes. */
  public static final int BUFFER_BYTES = 64 << 10;

  /** The initial buffer size. Many states are small, especially in tests. */
  private static final int FIRST_BYTES = 1 << 10;

  private final OutputStream to;
  private final CRC32C checksum = new CRC32C();
  private final ByteWriter buffer = new ByteWriter(FIRST_BYTES);

  public SnapshotOutput(OutputStream to) {
    this.to = to;
  }

  /** Returns the buffer to write to. The caller must call {@link #flushIfFull} periodically. */
  public ByteWriter buffer() {
    return buffer;
  }

  /** Flushes the buffer if it is full. */
  public void flushIfFull() throws IOException {
    if (buffer.length() >= BUFFER_BYTES) {
      flush();
    }
  }

  /** Writes the checksum of all preceding bytes and flushes the buffer. */
  public void end() throws IOException {
    flush();
    buffer.varint(checksum.getValue());
    flush();
  }

  /** Passes the buffer to the stream. */
  public void flush() throws IOException {
    Bytes written = buffer.written();
    checksum.update(written.sharedArray(), written.sharedOffset(), written.length());
    to.write(written.sharedArray(), written.sharedOffset(), written.length());
    buffer.clear();
  }
}
