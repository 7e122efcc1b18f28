package dev.balsa.internal.threads;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Marks application code that runs again after a conflict: the body of a transaction, and the
 * function of {@code compute}. The commit would not check a separate read in such code, and a retry
 * would repeat any other call. The mark belongs to the thread, so it applies to every instance.
 */
public final class RetriedCode {
  /** The description of the code that each thread is running. */
  private static final Map<Thread, String> RUNNING = new ConcurrentHashMap<>();

  private RetriedCode() {}

  /**
   * Runs application code during which {@link #check} fails.
   *
   * @param what describes the code for the error message, or is null to allow all calls
   */
  public static <T extends @Nullable Object> T call(@Nullable String what, Supplier<T> code) {
    String outer = mark(what);
    try {
      return code.get();
    } finally {
      mark(outer);
    }
  }

  /** Runs requests that are safe to repeat, such as the reads of the transaction itself. */
  public static <T extends @Nullable Object> T exempt(Supplier<T> requests) {
    return call(null, requests);
  }

  private static @Nullable String mark(@Nullable String what) {
    Thread thread = Thread.currentThread();
    return what == null ? RUNNING.remove(thread) : RUNNING.put(thread, what);
  }

  /**
   * Checks that the calling thread may make a call that is not part of a transaction.
   *
   * @throws IllegalStateException if it is in {@link #call}
   */
  public static void check() {
    String what = RUNNING.get(Thread.currentThread());
    if (what != null) {
      throw new IllegalStateException(
          what
              + " may be retried, and this call is not part of a transaction: use"
              + " within(transaction), or make the call before or after it. To use a lock or a"
              + " queue element, get it first, then call require(hold) or done(delivery)");
    }
  }
}
