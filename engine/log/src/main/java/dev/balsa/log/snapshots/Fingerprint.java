package dev.balsa.log.snapshots;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Identifies a chunk by the first half of its SHA-256 hash. A 32-bit checksum detects corruption,
 * but collides too often to identify content. Not thread-safe.
 */
final class Fingerprint {
  static final int BYTES = 16;

  private final MessageDigest digest;

  Fingerprint() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }

  /** Returns the fingerprint of the buffer's remaining bytes, leaving the buffer unchanged. */
  byte[] of(ByteBuffer content) {
    digest.update(content.duplicate());
    return Arrays.copyOf(digest.digest(), BYTES);
  }
}
