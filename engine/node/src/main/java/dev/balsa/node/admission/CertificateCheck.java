package dev.balsa.node.admission;

import org.jspecify.annotations.Nullable;

/** Checks a peer's certificate. The transport defines how certificates identify members. */
@FunctionalInterface
public interface CertificateCheck {
  /** Accepts every member, for connections without certificates. */
  CertificateCheck NONE = number -> null;

  /**
   * Checks that the certificate belongs to the given member number.
   *
   * @return an error message, or null if the certificate matches
   */
  @Nullable String verify(long number);
}
