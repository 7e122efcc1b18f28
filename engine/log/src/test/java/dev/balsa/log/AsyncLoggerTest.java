package dev.balsa.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.CountDownLatch;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AsyncLoggerTest {
  private static final long PATIENCE_MILLIS = Await.TIMEOUT.toMillis();

  /** A logger that blocks until the test releases it. */
  private static final class HangingLogger implements System.Logger {
    final CountDownLatch moves = new CountDownLatch(1);
    final List<String> lines = Collections.synchronizedList(new ArrayList<>());

    @Override
    public String getName() {
      return "hanging";
    }

    @Override
    public boolean isLoggable(Level level) {
      return level.getSeverity() >= Level.WARNING.getSeverity();
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String text, Throwable thrown) {
      await(moves);
      lines.add(text);
    }

    @Override
    public void log(Level level, ResourceBundle bundle, String format, Object... parameters) {
      log(level, bundle, format, (Throwable) null);
    }
  }

  @Test
  void julRecordNamesTheCallerAndItsThread() {
    Logger jul = Logger.getLogger("dev.balsa.test.source");
    List<LogRecord> records = Collections.synchronizedList(new ArrayList<>());
    jul.setFilter(record -> !records.add(record));
    AsyncLogger.of(jul.getName()).log(Level.WARNING, "{0} lines", 2);
    AsyncLogger.flush(PATIENCE_MILLIS);
    assertThat(records).hasSize(1);
    LogRecord record = records.getFirst();
    assertThat(record.getSourceClassName()).isEqualTo(getClass().getName());
    assertThat(record.getSourceMethodName()).isEqualTo("julRecordNamesTheCallerAndItsThread");
    assertThat(record.getLongThreadID()).isEqualTo(Thread.currentThread().threadId());
    assertThat(record.getLoggerName()).isEqualTo(jul.getName());
    assertThat(record.getParameters()).containsExactly(2);
  }

  @Test
  void blockedLoggerDropsAndCountsLines() throws Exception {
    HangingLogger console = new HangingLogger();
    DroppingExecutor writer =
        new DroppingExecutor("test", 10, lines -> console.lines.add(AsyncLogger.gap(lines)));
    System.Logger logger = new AsyncLogger(console, writer);
    IntStream.range(0, 25).forEach(i -> logger.log(Level.WARNING, "line " + i));
    logger.log(Level.INFO, "below the level");
    assertThat(writer.awaitIdle(1)).isFalse();
    console.moves.countDown();
    assertThat(writer.awaitIdle(PATIENCE_MILLIS)).isTrue();
    assertThat(console.lines)
        .startsWith("line 0", "line 1")
        .hasSize(11)
        .endsWith("line 9", "dropped 15 log lines: logger is blocked");
    logger.log(Level.ERROR, "later", new IllegalStateException());
    assertThat(writer.awaitIdle(PATIENCE_MILLIS)).isTrue();
    assertThat(console.lines).hasSize(12).endsWith("later");
  }

  @Test
  void reportsDroppedTasksInOrder() throws Exception {
    List<String> told = Collections.synchronizedList(new ArrayList<>());
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch moves = new CountDownLatch(1);
    DroppingExecutor writer = new DroppingExecutor("test", 10, lines -> told.add("gap " + lines));
    writer.execute(
        4,
        () -> {
          begun.countDown();
          await(moves);
        });
    begun.await();
    writer.execute(3, () -> told.add("b"));
    writer.execute(4, () -> told.add("too heavy"));
    writer.execute(3, () -> told.add("c"));
    writer.execute(1, () -> told.add("too many"));
    moves.countDown();
    assertThat(writer.awaitIdle(PATIENCE_MILLIS)).isTrue();
    assertThat(told).containsExactly("b", "gap 1", "c", "gap 1");
  }

  @Test
  void isNotIdleWhileReportingDrops() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch telling = new CountDownLatch(1);
    CountDownLatch told = new CountDownLatch(1);
    DroppingExecutor writer =
        new DroppingExecutor(
            "test",
            1,
            lines -> {
              telling.countDown();
              await(told);
            });
    writer.execute(1, () -> await(begun));
    writer.execute(1, () -> {});
    begun.countDown();
    telling.await();
    assertThat(writer.awaitIdle(1)).isFalse();
    told.countDown();
    assertThat(writer.awaitIdle(PATIENCE_MILLIS)).isTrue();
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void continuesAfterTaskThrows() throws Exception {
    List<String> told = Collections.synchronizedList(new ArrayList<>());
    DroppingExecutor writer = new DroppingExecutor("test", 10, lines -> {});
    writer.execute(
        1,
        () -> {
          throw new IllegalStateException();
        });
    writer.execute(1, () -> told.add("next"));
    assertThat(writer.awaitIdle(PATIENCE_MILLIS)).isTrue();
    assertThat(told).containsExactly("next");
  }
}
