package dev.balsa.spring.boot;

import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Closes Balsa after all lifecycle phases have stopped and all ordinary beans have been destroyed.
 *
 * <p>Executors can run tasks until they are destroyed, and they do not depend on Balsa's bean, so
 * neither a lifecycle phase nor that bean's destroy method is late enough. Spring destroys beans in
 * reverse order of creation, and creates factory post-processors first; that is the only reason why
 * this class is one.
 */
final class Shutdown implements BeanFactoryPostProcessor, DisposableBean {
  /** After a signal, the JDK closes java.util.logging, and with it System.Logger, too early. */
  static final Log LOG = LogFactory.getLog(Shutdown.class);

  /** Forwards the library's warnings after the JDK has removed its logging handlers. */
  private static final class LateWarnings extends Handler {
    private final Log log;

    LateWarnings(Log log) {
      this.log = log;
    }

    @Override
    public void publish(LogRecord line) {
      if (line.getLevel().intValue() >= Level.WARNING.intValue()
          && Logger.getLogger("").getHandlers().length == 0) {
        log.warn(new SimpleFormatter().formatMessage(line), line.getThrown());
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  private final Deque<AutoCloseable> steps = new ConcurrentLinkedDeque<>();

  /** Adds a step that runs before those that were added earlier. */
  void add(AutoCloseable step) {
    steps.push(step);
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beanFactory) {}

  @Override
  public void destroy() {
    destroy(LOG);
  }

  /** Runs the steps, and passes the warnings that would otherwise be lost to the given log. */
  void destroy(Log log) {
    Handler lateWarnings = new LateWarnings(log);
    List<Logger> loggers =
        List.of(Logger.getLogger("dev.balsa.internal"), Logger.getLogger("dev.balsa.recipes"));
    loggers.forEach(logger -> logger.addHandler(lateWarnings));
    try {
      runSteps();
    } finally {
      loggers.forEach(logger -> logger.removeHandler(lateWarnings));
    }
  }

  private void runSteps() {
    boolean wasInterrupted = false;
    for (AutoCloseable step = steps.poll(); step != null; step = steps.poll()) {
      try {
        step.close();
      } catch (InterruptedException interrupted) {
        wasInterrupted = true;
      } catch (Exception failure) {
        LOG.warn("Balsa did not shut down cleanly", failure);
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
