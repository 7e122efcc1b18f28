package dev.balsa.log.snapshots;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Identifies the content of a chunk by the first half of its SHA-256. A checksum of 32 bits can
 * find rot, but too many different chunks have the same one. For one thread.
 */
final class Fingerprint {
  static final int BYTES = 16;

  private final MessageDigest digest;

  Fingerprint() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** The fingerprint of the rest of a buffer, which is not changed. */
  byte[] of(ByteBuffer content) {
    digest.update(content.duplicate());
    return Arrays.copyOf(digest.digest(), BYTES);
  }
}
