package dev.balsa.kv.table;

/**
 * Thrown instead of reading a file or continuing a long computation on a thread that must not
 * block; see {@link BlockingGuard}. It has no stack trace, because it is frequent.
 */
public final class WouldBlockException extends RuntimeException {
  private static final long serialVersionUID = 1;

  WouldBlockException() {
    super("this thread must not wait for the disk or for a long read", null, false, false);
  }
}
