package dev.balsa.log;

import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * A logger that never blocks its caller. The program's logger may write to a console that hangs,
 * and a leader that waits for it would lose its place.
 *
 * <p>Another thread passes the lines on to the program's logger, from a queue of {@value
 * #LINES_MAX} lines. When the queue is full, further lines are dropped, and a later line says how
 * many. Safe for use by many threads.
 */
public final class AsyncLogger implements System.Logger {
  /** Lines that may wait in this process. */
  public static final int LINES_MAX = 1_000;

  private static final DroppingExecutor WRITER =
      new DroppingExecutor("balsa-logger", LINES_MAX, AsyncLogger::dropped);

  private final System.Logger target;
  private final DroppingExecutor writer;

  /** Creates a logger that passes its lines on through an executor. */
  AsyncLogger(System.Logger target, DroppingExecutor writer) {
    this.target = target;
    this.writer = writer;
  }

  /** The logger of a class; it has the name of the class's package. */
  public static System.Logger of(Class<?> user) {
    return of(user.getPackageName());
  }

  /** The logger with this name. */
  public static System.Logger of(String name) {
    return new AsyncLogger(System.getLogger(name), WRITER);
  }

  /**
   * Waits until the program's logger has received every line, at most for the given time in
   * milliseconds.
   */
  public static void flush(long millis) {
    try {
      WRITER.awaitQuiet(millis);
    } catch (InterruptedException noTimeLeft) {
      Thread.currentThread().interrupt();
    }
  }

  private static void dropped(long lines) {
    System.getLogger(AsyncLogger.class.getPackageName()).log(Level.WARNING, gap(lines));
  }

  static String gap(long lines) {
    return lines + " log lines were dropped here, since the logger took none for a while";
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
      writer.execute(1, () -> target.log(level, bundle, text, thrown));
    }
  }

  @Override
  public void log(
      Level level,
      @Nullable ResourceBundle bundle,
      String format,
      @Nullable Object @Nullable ... parameters) {
    if (isLoggable(level)) {
      writer.execute(1, () -> target.log(level, bundle, format, parameters));
    }
  }
}
