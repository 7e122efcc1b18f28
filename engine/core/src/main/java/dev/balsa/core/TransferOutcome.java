package dev.balsa.core;

/** The outcome of an accepted leadership transfer (dissertation §3.10). */
public enum TransferOutcome {
  /** The target became leader. */
  DONE,
  /** A member other than the target became leader. */
  ANOTHER_LEADS,
  /**
   * No new leader was known within one election timeout. If this server is still leader, it accepts
   * proposals again.
   */
  TIMED_OUT
}
