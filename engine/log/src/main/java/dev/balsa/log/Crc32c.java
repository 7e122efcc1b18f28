package dev.balsa.log;

import dev.balsa.core.Bytes;
import java.util.zip.CRC32C;

/** Computes the CRC-32C checksum of a byte string. */
public final class Crc32c {
  private Crc32c() {}

  /** Returns the checksum, without copying the bytes. Thread-safe. */
  public static int of(Bytes bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.sharedArray(), bytes.sharedOffset(), bytes.length());
    return (int) crc.getValue();
  }
}
