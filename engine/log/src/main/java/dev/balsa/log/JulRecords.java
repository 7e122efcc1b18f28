package dev.balsa.log;

import java.util.ResourceBundle;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Creates {@code java.util.logging} records on the thread that logs. A record created later would
 * have the source, time and thread of the background writer. This class is loaded only if that
 * framework is in use, because its module is optional.
 */
final class JulRecords {
  private JulRecords() {}

  /** Returns a task that publishes a record whose source is the caller of the logger. */
  static Runnable publisher(
      String name,
      System.Logger.Level level,
      @Nullable ResourceBundle bundle,
      String text,
      @Nullable Throwable thrown,
      @Nullable Object @Nullable [] parameters) {
    LogRecord record = new LogRecord(level(level), text);
    record.setLoggerName(name);
    record.setResourceBundle(bundle);
    record.setThrown(thrown);
    record.setParameters(parameters);
    StackWalker.getInstance()
        .walk(frames -> frames.filter(frame -> !isLogger(frame.getClassName())).findFirst())
        .ifPresent(caller -> {
          record.setSourceClassName(caller.getClassName());
          record.setSourceMethodName(caller.getMethodName());
        });
    return () -> Logger.getLogger(name).log(record);
  }

  private static boolean isLogger(String className) {
    return className.equals(JulRecords.class.getName())
        || className.equals(AsyncLogger.class.getName())
        || className.equals(System.Logger.class.getName());
  }

  private static Level level(System.Logger.Level level) {
    return switch (level) {
      case ALL -> Level.ALL;
      case TRACE -> Level.FINER;
      case DEBUG -> Level.FINE;
      case INFO -> Level.INFO;
      case WARNING -> Level.WARNING;
      case ERROR -> Level.SEVERE;
      case OFF -> Level.OFF;
    };
  }
}
