package dev.balsa.server.migration;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The names and numbers in etcd's buckets. Numbers have 8 bytes, big-endian. */
final class EtcdSchema {
  static final String META = "meta";
  static final String LEASE = "lease";

  static final Bytes SCHEDULED_COMPACTION = Bytes.utf8("scheduledCompactRev");
  static final Bytes FINISHED_COMPACTION = Bytes.utf8("finishedCompactRev");

  /** A snapshot is a bbolt file with its SHA-256 behind it. */
  static final int DIGEST_BYTES = 32;

  private EtcdSchema() {}

  static Bytes number(long value) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  /**
   * Reads the number at the start of some bytes; throws an IllegalArgumentException if they are too
   * few.
   */
  static long number(Bytes bytes) {
    return new ByteReader("a number", bytes).anyLong("value");
  }

  static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
