package dev.balsa.log;

import java.util.ResourceBundle;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A logger that never blocks its caller. The application's logger may write to a blocked console,
 * and a leader that waited for it would lose leadership.
 *
 * <p>A background thread forwards messages to the application's logger from a queue of {@value
 * #LINES_MAX} lines. When the queue is full, new lines are dropped and their number is logged
 * later. Thread-safe.
 */
public final class AsyncLogger implements System.Logger {
  /** Maximum number of queued lines per process. */
  public static final int LINES_MAX = 1_000;

  private static final long EXIT_FLUSH_MILLIS = 200;

  private static final DroppingExecutor WRITER =
      new DroppingExecutor("balsa-logger", LINES_MAX, AsyncLogger::dropped);

  private static volatile BooleanSupplier isDirect = () -> false;

  private final System.Logger target;
  private final DroppingExecutor writer;

  AsyncLogger(System.Logger target, DroppingExecutor writer) {
    this.target = target;
    this.writer = writer;
  }

  /** Returns the logger named after the package of the given class. */
  public static System.Logger of(Class<?> user) {
    return of(user.getPackageName());
  }

  /** Returns the logger with the given name. */
  public static System.Logger of(String name) {
    return new AsyncLogger(System.getLogger(name), WRITER);
  }

  /**
   * Lets threads bypass the queue. A simulation needs the lines of its threads in order and on the
   * thread that has logged them.
   *
   * @param condition returns whether the calling thread calls the application's logger itself
   */
  public static void writeDirectlyIf(BooleanSupplier condition) {
    isDirect = condition;
  }

  private void write(Runnable line) {
    if (isDirect.getAsBoolean()) {
      line.run();
    } else {
      writer.execute(1, line);
    }
  }

  /** Waits up to the given time for all queued lines to reach the application's logger. */
  public static void flush(long millis) {
    try {
      WRITER.awaitIdle(millis);
    } catch (InterruptedException noTimeLeft) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits briefly for the queued lines, even on an interrupted thread. Call this when a member or
   * client has closed, because the process may exit next.
   */
  public static void flushBeforeExit() {
    boolean wasInterrupted = Thread.interrupted();
    flush(EXIT_FLUSH_MILLIS);
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void dropped(long lines) {
    System.getLogger(AsyncLogger.class.getPackageName()).log(Level.WARNING, gap(lines));
  }

  static String gap(long lines) {
    return "dropped " + lines + " log lines: logger is blocked";
  }

  @Override
  public String getName() {
    return target.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return target.isLoggable(level);
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String text, @Nullable Throwable thrown) {
    if (isLoggable(level)) {
      write(
          usesJul()
              ? JulRecords.publisher(getName(), level, bundle, text, thrown, null)
              : () -> target.log(level, bundle, text, thrown));
    }
  }

  @Override
  public void log(
      Level level,
      @Nullable ResourceBundle bundle,
      String format,
      @Nullable Object @Nullable ... parameters) {
    if (isLoggable(level)) {
      write(
          usesJul()
              ? JulRecords.publisher(getName(), level, bundle, format, null, parameters)
              : () -> target.log(level, bundle, format, parameters));
    }
  }

  private boolean usesJul() {
    return "java.logging".equals(target.getClass().getModule().getName());
  }
}
