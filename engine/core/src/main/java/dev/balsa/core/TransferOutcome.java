package dev.balsa.core;

/** The outcome of a leadership transfer that was begun (dissertation §3.10). */
public enum TransferOutcome {
  /** The wanted member leads. */
  DONE,
  /** A third member leads: this server lost leadership while it handed over. */
  ANOTHER_LEADS,
  /**
   * No other leader was known within one election timeout. A server that still leads takes
   * proposals again.
   */
  TIMED_OUT
}
