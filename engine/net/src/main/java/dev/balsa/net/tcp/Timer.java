package dev.balsa.net.tcp;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A cancelable one-shot timer. Confined to the event loop. */
final class Timer {
  private final EventLoop loop;
  private @Nullable ScheduledFuture<?> due;

  Timer(EventLoop loop) {
    this.loop = loop;
  }

  /** Schedules a task, canceling any previously scheduled one. */
  void set(long millis, Runnable task) {
    cancel();
    due = loop.schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  void cancel() {
    if (due != null) {
      due.cancel(false);
      due = null;
    }
  }
}
