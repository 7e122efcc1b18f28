package dev.balsa.internal.requests;

import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.watch.WatchHub;
import dev.balsa.kv.watch.WatchLimits;
import dev.balsa.kv.watch.WatchSink;
import dev.balsa.kv.watch.WatchStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The {@link WatchHub} for a member's data structures. The applier thread drives it and only wakes
 * other threads; a reader thread does so after it has loaded events from disk. The hub is created
 * on first use. Thread-safe: this object is the lock for the hub and its streams.
 */
public final class KeyWatches {
  private final Store store;
  private final Executor readers;
  private final Map<WatchStream, Runnable> closeActions = new LinkedHashMap<>();
  private @Nullable WatchHub hub;
  private boolean isDraining;
  private volatile boolean isClosed;

  public KeyWatches(Store store, Executor readers) {
    this.readers = readers;
    this.store = store;
  }

  public synchronized WatchStream open(WatchSink sink, Runnable onClose) {
    WatchStream stream = hub().open(sink);
    closeActions.put(stream, onClose);
    return stream;
  }

  public synchronized void end(WatchStream stream) {
    if (closeActions.remove(stream) != null) {
      stream.close();
    }
  }

  public synchronized WatchHub hub() {
    if (hub == null) {
      store.addListener(this::advance);
      hub = new WatchHub(store.view(), WatchLimits.DEFAULT, readers, this::drain);
    }
    return hub;
  }

  private synchronized void advance(StoreView view) {
    isDraining = true;
    try {
      hub().advance(view, 0);
    } finally {
      isDraining = false;
    }
    drain();
  }

  public synchronized void drain() {
    // A listener may open or resume a watch, but the hub is not reentrant.
    if (isDraining) {
      return;
    }
    isDraining = true;
    try {
      WatchHub open = hub();
      while (open.hasWork()) {
        open.turn();
      }
    } finally {
      isDraining = false;
    }
  }

  public boolean isClosed() {
    return isClosed;
  }

  /** Wakes all threads that wait for changes. */
  public synchronized void close() {
    isClosed = true;
    List.copyOf(closeActions.values()).forEach(Runnable::run);
  }
}
