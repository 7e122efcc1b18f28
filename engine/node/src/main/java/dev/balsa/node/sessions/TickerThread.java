package dev.balsa.node.sessions;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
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
      ThreadFactory daemons = Thread.ofPlatform().name(name).daemon().factory();
      thread = new ScheduledThreadPoolExecutor(1, daemons);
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
