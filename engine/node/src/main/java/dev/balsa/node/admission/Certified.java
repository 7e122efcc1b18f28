package dev.balsa.node.admission;

import org.jspecify.annotations.Nullable;

/**
 * Checks the certificate of the other side. The transport defines how certificates name members.
 */
@FunctionalInterface
public interface Certified {
  /** There are no certificates, so every number is accepted. */
  Certified NOT_ASKED = number -> null;

  /**
   * Compares the certificate with a member's number.
   *
   * @return the error, for people; null if the certificate belongs to the member
   */
  @Nullable String objection(long number);
}
