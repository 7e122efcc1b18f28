package dev.balsa.cli.server;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.log.AsyncLogger;
import dev.balsa.server.cluster.MemberNames;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * The only log handler of a server process. It receives the lines of Balsa and of its libraries,
 * and writes them to {@code --log-outputs} in {@code --log-format}. JSON lines have etcd's keys.
 */
public final class ServerLog extends Handler {
  private static final System.Logger LOG = AsyncLogger.of(ServerLog.class);
  private static final Logger BALSA = Logger.getLogger("dev.balsa");

  /** Restricted, because an untrusted client can make Netty log a line for each frame. */
  private static final Logger HTTP2 = Logger.getLogger("io.netty.handler.codec.http2");

  private static final long FLUSH_MILLIS_MAX = 200;

  private final List<PrintStream> outputs = new ArrayList<>();
  private final List<AsyncOutputStream> files = new ArrayList<>();
  private final boolean isJson;
  private volatile UnaryOperator<String> naming = UnaryOperator.identity();

  private ServerLog(boolean isJson) {
    this.isJson = isJson;
    setFormatter(new SimpleFormatter());
  }

  /**
   * Replaces the log handlers of this process with one that follows the flags.
   *
   * @throws IOException if a log file cannot be opened
   */
  public static ServerLog install(Flags flags) throws IOException {
    Level level =
        switch (flags.oneOf(
            Flag.LOG_LEVEL,
            "debug",
            "info",
            "warn",
            "warning",
            "error",
            "dpanic",
            "panic",
            "fatal")) {
          case "debug" -> Level.FINE;
          case "info" -> Level.INFO;
          case "warn", "warning" -> Level.WARNING;
          default -> Level.SEVERE;
        };
    ServerLog log = new ServerLog(flags.oneOf(Flag.LOG_FORMAT, "json", "console").equals("json"));
    for (String place : flags.list(Flag.LOG_OUTPUTS)) {
      log.outputs.add(
          switch (place) {
            case "default", "stderr", "systemd/journal" -> System.err;
            case "stdout" -> System.out;
            default -> log.open(Path.of(place));
          });
    }
    log.install(level);
    return log;
  }

  /** Replaces the log handlers of this process with one that writes text to standard error. */
  public static void installConsole() {
    ServerLog log = new ServerLog(false);
    log.outputs.add(System.err);
    log.install(Level.INFO);
  }

  private void install(Level level) {
    Logger root = Logger.getLogger("");
    List.of(root.getHandlers()).forEach(root::removeHandler);
    root.addHandler(this);
    // Debug output from libraries would expose client tokens and passwords.
    root.setLevel(level.equals(Level.FINE) ? Level.INFO : level);
    BALSA.setLevel(level);
    HTTP2.setLevel(Level.SEVERE);
  }

  private PrintStream open(Path file) throws IOException {
    AsyncOutputStream stream =
        new AsyncOutputStream(
            "balsa-log-file",
            Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
    files.add(stream);
    return new PrintStream(stream, true, StandardCharsets.UTF_8);
  }

  /** Calls the members by these names in all further lines. */
  void use(MemberNames names) {
    naming = names::in;
  }

  static void info(String line) {
    LOG.log(System.Logger.Level.INFO, line);
  }

  static void warn(String line) {
    LOG.log(System.Logger.Level.WARNING, line);
  }

  /** Writes a line that scripts wait for, regardless of the log level and even during shutdown. */
  void announce(String line) {
    AsyncLogger.flush(FLUSH_MILLIS_MAX);
    write(Instant.now(), "info", LOG.getName(), line);
  }

  /** Reports that this member can never start with its data, at the level that etcd uses. */
  void fatal(String line) {
    AsyncLogger.flush(FLUSH_MILLIS_MAX);
    write(Instant.now(), "fatal", LOG.getName(), line);
  }

  @Override
  public void publish(LogRecord line) {
    String text =
        getFormatter().formatMessage(line)
            + (line.getThrown() == null ? "" : ": " + line.getThrown());
    String level =
        switch (line.getLevel().getName()) {
          case "SEVERE" -> "error";
          case "WARNING" -> "warn";
          case "INFO" -> "info";
          default -> "debug";
        };
    write(line.getInstant(), level, String.valueOf(line.getLoggerName()), naming.apply(text));
  }

  private void write(Instant instant, String level, String caller, String text) {
    String time = instant.truncatedTo(ChronoUnit.MILLIS).toString();
    String written =
        isJson
            ? new JsonWriter()
                .text("level", level)
                .text("ts", time)
                .text("caller", caller)
                .text("msg", text)
                .end()
            : time + " " + level + " " + text;
    outputs.forEach(output -> output.println(written));
  }

  /** Waits briefly until the pending lines have reached the outputs. */
  @Override
  public void flush() {
    AsyncLogger.flush(FLUSH_MILLIS_MAX);
    files.forEach(AsyncOutputStream::drain);
  }

  /**
   * Does nothing, because the JVM calls this at the start of shutdown, while the member is still
   * logging.
   */
  @Override
  public void close() {}
}
