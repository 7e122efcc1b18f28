package dev.balsa.kv.table;

/**
 * Thrown instead of reading a file where {@link TableReads} forbids it. The caller repeats the
 * operation on a thread that may block. It has no stack trace, because it is frequent.
 */
public final class NotCachedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NotCachedException() {
    super("this thread must not read a table from disk", null, false, false);
  }
}
