package dev.balsa.fuzz;

import java.nio.ByteBuffer;
import java.util.zip.Checksum;

/** Replaces CRC32C in {@link TargetLoader}. Both class names must have the same length. */
public final class NoCrc implements Checksum {
  @Override
  public void update(int b) {}

  @Override
  public void update(byte[] bytes, int offset, int length) {}

  @Override
  public void update(ByteBuffer buffer) {
    buffer.position(buffer.limit());
  }

  /** Returns a constant other than 0, so that the unused parts of a file stay invalid. */
  @Override
  public long getValue() {
    return 0x43524321;
  }

  @Override
  public void reset() {}
}
