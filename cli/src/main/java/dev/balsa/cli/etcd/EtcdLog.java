package dev.balsa.cli.etcd;

import dev.balsa.cli.member.AsyncOutputStream;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.log.AsyncLogger;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log lines of the process where etcd's flags say, with the keys of etcd's JSON lines.
 */
final class EtcdLog extends Handler {
  private static final System.Logger LOG = AsyncLogger.of(EtcdLog.class);
  private static final Logger BALSA = Logger.getLogger("dev.balsa");
  private static final long FLUSH_MILLIS_MAX = 200;

  private final List<PrintStream> outputs;
  private final boolean isJson;

  private EtcdLog(List<PrintStream> outputs, boolean isJson) {
    this.outputs = outputs;
    this.isJson = isJson;
    setFormatter(new SimpleFormatter());
  }

  /** Makes one the only handler of the process. */
  static EtcdLog install(Flags flags) throws IOException {
    Level level =
        switch (flags.oneOf(Flag.LOG_LEVEL, "debug", "info", "warn", "error", "panic", "fatal")) {
          case "debug" -> Level.FINE;
          case "info" -> Level.INFO;
          case "warn" -> Level.WARNING;
          default -> Level.SEVERE;
        };

    boolean isJson =
        flags.has(Flag.LOG_FORMAT)
            ? flags.oneOf(Flag.LOG_FORMAT, "json", "console").equals("json")
            : !isTerminal(System.console());
    List<PrintStream> outputs = new ArrayList<>();
    for (String place : flags.list(Flag.LOG_OUTPUTS)) {
      outputs.add(
          switch (place) {
            case "default", "stderr", "systemd/journal" -> System.err;
            case "stdout" -> System.out;
            default ->
                AsyncOutputStream.printing(
                    "balsa-log-file",
                    Files.newOutputStream(
                        Path.of(place), StandardOpenOption.CREATE, StandardOpenOption.APPEND));
          });
    }
    EtcdLog log = new EtcdLog(outputs, isJson);
    Logger root = Logger.getLogger("");
    List.of(root.getHandlers()).forEach(root::removeHandler);
    root.addHandler(log);
    // The debug lines of libraries would show the tokens and passwords of clients.
    root.setLevel(level.equals(Level.FINE) ? Level.INFO : level);
    BALSA.setLevel(level);
    return log;
  }

  private static boolean isTerminal(@Nullable Console console) {
    return console != null && console.isTerminal();
  }

  static void info(String line) {
    LOG.log(System.Logger.Level.INFO, line);
  }

  static void warn(String line) {
    LOG.log(System.Logger.Level.WARNING, line);
  }

  /** Writes a line that scripts wait for, at every level and also while the process ends. */
  void announce(String line) {
    AsyncLogger.flush(FLUSH_MILLIS_MAX);
    publish(new LogRecord(Level.INFO, line));
  }

  @Override
  public void publish(LogRecord line) {
    String text =
        getFormatter().formatMessage(line)
            + (line.getThrown() == null ? "" : ": " + line.getThrown());
    String time = line.getInstant().truncatedTo(ChronoUnit.MILLIS).toString();
    String level =
        switch (line.getLevel().getName()) {
          case "SEVERE" -> "error";
          case "WARNING" -> "warn";
          case "INFO" -> "info";
          default -> "debug";
        };
    String written =
        isJson
            ? new JsonWriter().text("level", level).text("ts", time).text("msg", text).end()
            : time + " " + level + " " + text;
    outputs.forEach(output -> output.println(written));
  }

  /** Waits a short time for the last lines, and writes no more. */
  void end() {
    outputs.forEach(PrintStream::close);
  }

  @Override
  public void flush() {}

  /**
   * Java calls this as soon as the process begins to end, and the member still has lines to write.
   */
  @Override
  public void close() {}
}
