package dev.balsa.internal.data;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.requests.ChangeCursor;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.Change;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.Subscription;
import java.util.function.Consumer;
import java.util.function.Function;

/** Implements {@link Subscription}. */
public final class MapSubscription implements Subscription {
  private static final System.Logger LOGGER = AsyncLogger.of(Subscription.class);

  private final ChangeCursor cursor;
  private volatile boolean isClosed;

  public MapSubscription(ChangeCursor cursor) {
    this.cursor = cursor;
  }

  /** Calls the listener on the current thread until the subscription is closed. */
  <K, V> void run(
      ApplicationThreads threads,
      Function<Change, MapChange<K, V>> decoder,
      Consumer<MapChange<K, V>> listener) {
    try (cursor) {
      while (!isClosed) {
        ChangeCursor.Batch batch = cursor.next(Deadline.never(threads));
        if (batch.gapRevision() != 0) {
          deliver(listener, new MapChange.Gap<>(batch.gapRevision()));
        }
        batch.changes().forEach(change -> deliver(listener, decoded(change, decoder)));
      }
    } catch (InterruptedException | RejectedException stopped) {
      // The member has stopped, which also closes the subscription.
    }
  }

  private static <K, V> MapChange<K, V> decoded(
      Change change, Function<Change, MapChange<K, V>> decoder) {
    try {
      return decoder.apply(change);
    } catch (RuntimeException unreadable) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "cannot decode a change; reporting a gap to the listener: " + unreadable.getMessage());
      return new MapChange.Gap<>(change.revision());
    }
  }

  private <C> void deliver(Consumer<C> listener, C change) {
    try {
      if (!isClosed) {
        listener.accept(change);
      }
    } catch (Throwable thrown) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "listener threw an exception; continuing with the next change",
          thrown);
    }
    // Clear any interrupt set by the listener, which would silently stop the subscription.
    Thread.interrupted();
  }

  @Override
  public void close() {
    isClosed = true;
    cursor.close();
  }
}
