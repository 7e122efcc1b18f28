package dev.balsa.internal.data;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.locks.Retries;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Callback;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes the events of a watch to an application's listener, on a dedicated thread. */
final class MapSubscription<K, V> implements WatchListener {
  private static final System.Logger LOGGER = AsyncLogger.of(Subscription.class);

  /** The size of undelivered changes at which the watch pauses. */
  private static final long BUFFER_BYTES_MAX = 256 << 10;

  private final Requests requests;
  private final ApplicationThreads threads;
  private final KeyRange keys;
  private final Function<Change, MapChange<K, V>> decoder;
  private final Callback<Consumer<MapChange<K, V>>> callback;
  private final Signal arrived = new Signal();

  /** Decoding runs the application's codecs, so it is left to the listener's thread. */
  private List<Supplier<MapChange<K, V>>> buffer = new ArrayList<>();

  private long bufferBytes;

  MapSubscription(
      Requests requests,
      KeyRange keys,
      Function<Change, MapChange<K, V>> decoder,
      Consumer<MapChange<K, V>> listener) {
    this.requests = requests;
    this.threads = requests.threads();
    this.keys = keys;
    this.decoder = decoder;
    this.callback = new Callback<>(threads, listener);
  }

  /**
   * Starts watching, or leaves that to the listener's thread if the cluster is unavailable.
   *
   * @param afterRevision asks the cluster for the revision after which changes are delivered
   * @param startsNow whether that is the current revision, so that a late start is a gap
   */
  Subscription start(LongSupplier afterRevision, boolean startsNow) {
    callback.whenEnded(arrived::raise);
    // During an outage, only the first of an application's listeners makes it wait for a timeout.
    if (requests.waitingListeners().get() == 0) {
      try {
        Watch source = watch(afterRevision.getAsLong());
        threads.callbacks().execute(() -> run(source));
        return callback;
      } catch (RejectedException failure) {
        if (failure.reason() != RejectedException.Reason.UNAVAILABLE
            || Thread.currentThread().isInterrupted()) {
          throw failure;
        }
      }
    }
    requests.waitingListeners().incrementAndGet();
    threads.callbacks().execute(() -> runAfterOutage(afterRevision, startsNow));
    return callback;
  }

  private void runAfterOutage(LongSupplier afterRevision, boolean startsNow) {
    long revision;
    try {
      revision =
          Retries.until(
              Deadline.never(threads), () -> callback.hasEnded() ? 0 : afterRevision.getAsLong());
    } catch (RuntimeException failure) {
      onFailure(failure);
      return;
    } catch (InterruptedException stopped) {
      callback.end(stopped);
      return;
    } finally {
      requests.waitingListeners().decrementAndGet();
    }
    if (startsNow) {
      onGap(revision);
    }
    if (!callback.hasEnded()) {
      run(watch(revision));
    }
  }

  private Watch watch(long afterRevision) {
    Watch source = requests.backend().watch(keys, afterRevision, this);
    callback.whenEnded(source::close);
    return source;
  }

  @Override
  public boolean onChanges(List<Change> changes) {
    boolean hasRoom;
    synchronized (this) {
      for (Change change : changes) {
        buffer.add(() -> decoded(change));
        bufferBytes += sizeBytes(change.before()) + sizeBytes(change.after());
      }
      hasRoom = bufferBytes < BUFFER_BYTES_MAX;
    }
    arrived.raise();
    return hasRoom;
  }

  private static long sizeBytes(@Nullable KeyValue pair) {
    return pair == null ? 0 : pair.sizeBytes();
  }

  @Override
  public void onGap(long revision) {
    synchronized (this) {
      buffer.add(() -> new MapChange.Gap<>(revision));
    }
    arrived.raise();
  }

  @Override
  public void onFailure(RuntimeException failure) {
    RuntimeException cause = Failures.convert(failure);
    if (!(cause instanceof RejectedException rejected
        && rejected.reason() == RejectedException.Reason.CLOSED)) {
      LOGGER.log(System.Logger.Level.ERROR, "a listener has stopped: " + failure.getMessage());
    }
    callback.end(cause);
  }

  private void run(Watch source) {
    try (source) {
      while (!callback.hasEnded()) {
        List<Supplier<MapChange<K, V>>> batch;
        boolean isPaused;
        synchronized (this) {
          batch = buffer;
          isPaused = bufferBytes >= BUFFER_BYTES_MAX;
          buffer = new ArrayList<>();
          bufferBytes = 0;
        }
        if (isPaused) {
          source.resume();
        }
        if (batch.isEmpty()) {
          arrived.await(Deadline.never(threads));
        }
        batch.forEach(this::deliver);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private MapChange<K, V> decoded(Change change) {
    try {
      return decoder.apply(change);
    } catch (Throwable unreadable) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "cannot decode a change; reporting a gap to the listener: " + unreadable.getMessage());
      return new MapChange.Gap<>(change.revision());
    }
  }

  private void deliver(Supplier<MapChange<K, V>> change) {
    try {
      callback.invoke(listener -> listener.accept(change.get()));
    } catch (Throwable thrown) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "listener threw an exception; continuing with the next change",
          thrown);
    }
    // Clear any interrupt set by the listener, which would silently stop the subscription.
    Thread.interrupted();
  }
}
