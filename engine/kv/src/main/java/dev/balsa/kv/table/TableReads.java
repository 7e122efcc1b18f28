package dev.balsa.kv.table;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps threads that must not block from reading tables. On such a thread, a cache miss throws
 * {@link NotCachedException}. Thread-safe.
 */
public final class TableReads {
  private static final ThreadLocal<Boolean> FORBIDDEN = ThreadLocal.withInitial(() -> false);

  private TableReads() {}

  /** Forbids reads on the current thread for the rest of its life. */
  public static void forbidOnThisThread() {
    FORBIDDEN.set(true);
  }

  /**
   * Runs an operation that may use only memory and the cache.
   *
   * @throws NotCachedException if the operation needs anything else
   */
  public static <T extends @Nullable Object> T cachedOnly(Supplier<T> operation) {
    return run(true, operation);
  }

  /** Runs an operation that may read, for tests that run an applier on the calling thread. */
  public static <T extends @Nullable Object> T allowed(Supplier<T> operation) {
    return run(false, operation);
  }

  private static <T extends @Nullable Object> T run(boolean forbidden, Supplier<T> operation) {
    Boolean before = FORBIDDEN.get();
    FORBIDDEN.set(forbidden);
    try {
      return operation.get();
    } finally {
      FORBIDDEN.set(before);
    }
  }

  static void check() {
    if (FORBIDDEN.get()) {
      throw new NotCachedException();
    }
  }
}
