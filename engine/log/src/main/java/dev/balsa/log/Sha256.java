package dev.balsa.log;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Provides SHA-256 without a checked exception, because every JVM must support it. */
public final class Sha256 {
  private Sha256() {}

  /** Returns a new digest, which is not thread-safe. */
  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
