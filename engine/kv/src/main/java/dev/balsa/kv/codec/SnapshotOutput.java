package dev.balsa.kv.codec;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;

/** Writes to a stream a buffer at a time, with a checksum over everything. */
public final class SnapshotOutput {
  /** The size of the buffer, in bytes. */
  public static final int BUFFER_BYTES = 64 << 10;

  /** Most states of tests, and many others, are small. */
  private static final int FIRST_BYTES = 1 << 10;

  private final OutputStream to;
  private final CRC32C checksum = new CRC32C();
  private final ByteWriter buffer = new ByteWriter(FIRST_BYTES);

  public SnapshotOutput(OutputStream to) {
    this.to = to;
  }

  /** The buffer for the next bytes. {@link #flow} must be called from time to time. */
  public ByteWriter buffer() {
    return buffer;
  }

  /** Writes the buffer out if it is full. */
  public void flow() throws IOException {
    if (buffer.length() >= BUFFER_BYTES) {
      drain();
    }
  }

  /** Ends with the checksum of everything before. */
  public void end() throws IOException {
    drain();
    buffer.varint(checksum.getValue());
    drain();
  }

  private void drain() throws IOException {
    Bytes written = buffer.written();
    checksum.update(written.sharedArray(), written.sharedOffset(), written.length());
    to.write(written.sharedArray(), written.sharedOffset(), written.length());
    buffer.clear();
  }
}
