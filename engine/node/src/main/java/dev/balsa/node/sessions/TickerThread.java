package dev.balsa.node.sessions;

import dev.balsa.log.Daemons;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The thread of a {@link ClientSession}. Guarded by the session's lock. */
final class TickerThread implements SessionTicker {
  private final String name;
  private final int pauseMillis;
  private @Nullable ScheduledThreadPoolExecutor thread;

  TickerThread(String name, int pauseMillis) {
    this.name = name;
    this.pauseMillis = pauseMillis;
  }

  @Override
  public void start(Runnable tick) {
    if (thread == null) {
      thread = new ScheduledThreadPoolExecutor(1, Daemons.named(name));
      var unused =
          thread.scheduleWithFixedDelay(tick, pauseMillis, pauseMillis, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void stop() {
    if (thread != null) {
      thread.shutdown();
    }
  }
}
