package dev.balsa.kv.table;

import dev.balsa.log.statefiles.CorruptFileException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps slow reads of a store off threads that must not block, such as event loops. A read calls
 * {@link #check} before it reads a file, and when it has done more than a little work. Thread-safe.
 */
public final class BlockingGuard {
  private static final ThreadLocal<Boolean> FORBIDDEN = ThreadLocal.withInitial(() -> false);

  private BlockingGuard() {}

  /** Forbids blocking on the current thread for the rest of its life. */
  public static void forbidOnThisThread() {
    FORBIDDEN.set(true);
  }

  /**
   * Returns the result of a read, or nothing if it would block. A corrupt table also yields
   * nothing, and is reported when the caller repeats the read on a thread that may block.
   */
  public static <T> Optional<T> tryWithoutBlocking(Supplier<T> read) {
    try {
      return Optional.of(run(true, read));
    } catch (WouldBlockException | CorruptFileException leftToReader) {
      return Optional.empty();
    }
  }

  /** Runs an operation that may block, for tests that run an applier on the calling thread. */
  public static <T> T allowed(Supplier<T> operation) {
    return run(false, operation);
  }

  private static <T> T run(boolean forbidden, Supplier<T> operation) {
    Boolean before = FORBIDDEN.get();
    FORBIDDEN.set(forbidden);
    try {
      return operation.get();
    } finally {
      FORBIDDEN.set(before);
    }
  }

  /**
   * Announces that the caller is about to block.
   *
   * @throws WouldBlockException if the current thread must not
   */
  public static void check() {
    if (FORBIDDEN.get()) {
      throw new WouldBlockException();
    }
  }
}
