package dev.balsa.server.watch;

import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.watch.ViewQueue;
import dev.balsa.kv.watch.WatchHub;
import dev.balsa.kv.watch.WatchLimits;
import dev.balsa.kv.watch.WatchSink;
import dev.balsa.kv.watch.WatchStream;
import dev.balsa.server.rpc.Call;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link WatchHub} on one event loop while that loop has streams. An idle hub would slow the
 * applier and retain an old view. Confined to that event loop.
 */
public final class WatchLoop {
  /** The hub's gauges after its latest step. */
  record Counts(int streams, int watchers, int slowWatchers) {}

  final EventEncoder encoder = new EventEncoder();
  final SendBudget budget;
  volatile Counts counts = new Counts(0, 0, 0);

  private final EventExecutor executor;
  private final Store store;
  private final WatchHub hub;
  private final Runnable onClose;
  private final ViewQueue views = new ViewQueue();
  private final Consumer<StoreView> listener = this::published;
  private final AtomicBoolean woken = new AtomicBoolean();
  private final long startNanos = System.nanoTime();
  private @Nullable Future<?> timer;
  private long timerMillis = Long.MAX_VALUE;

  WatchLoop(
      EventExecutor executor,
      Store store,
      WatchLimits limits,
      SendBudget budget,
      Runnable onClose) {
    this.executor = executor;
    this.store = store;
    this.budget = budget;
    this.onClose = onClose;
    hub = new WatchHub(store.view(), limits);
  }

  /** Opens a stream that is closed with the given call. */
  public WatchStream open(Call call, WatchSink sink) {
    if (hub.streamCount() == 0) {
      store.addListener(listener);
    }
    WatchStream stream = hub.open(sink);
    call.cancelOnDisconnect();
    call.onEnd(() -> close(stream));
    return stream;
  }

  /**
   * Advances the hub to the latest view and schedules a step. Call this before any stream method,
   * but not from a sink.
   */
  public void refresh() {
    advance();
    wake();
  }

  long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  void wake() {
    if (!woken.getAndSet(true)) {
      try {
        executor.execute(this::step);
      } catch (RejectedExecutionException serverStopped) {
        store.removeListener(listener);
      }
    }
  }

  /** Called on the applier thread. */
  private void published(StoreView view) {
    if (views.add(view)) {
      wake();
    }
  }

  private void advance() {
    // A client may have read this view before the listener receives it. All earlier views are
    // already queued.
    StoreView latest = store.view();
    long now = nowMillis();
    views.drain().forEach(view -> hub.advance(view, now));
    hub.advance(latest, now);
  }

  private void step() {
    woken.set(false);
    advance();
    budget.step(nowMillis());
    hub.turn();
    counts = new Counts(hub.streamCount(), hub.watcherCount(), hub.slowWatcherCount());
    if (hub.hasWork() && !woken.getAndSet(true)) {
      // Unlike a plain task, a scheduled one lets the event loop serve its sockets first.
      executor.schedule(this::step, 0, TimeUnit.MILLISECONDS);
    }
    long deadline = Math.min(hub.deadlineMillis(), budget.deadlineMillis());
    if (deadline < timerMillis) {
      clearTimer();
      timerMillis = deadline;
      timer = executor.schedule(this::onTimer, deadline - nowMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void onTimer() {
    clearTimer();
    wake();
  }

  private void clearTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
    timer = null;
    timerMillis = Long.MAX_VALUE;
  }

  private void close(WatchStream stream) {
    stream.close();
    if (hub.streamCount() == 0) {
      store.removeListener(listener);
      clearTimer();
      onClose.run();
    } else {
      wake();
    }
  }
}
