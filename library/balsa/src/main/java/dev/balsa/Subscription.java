package dev.balsa;

import dev.balsa.kv.Change;
import dev.balsa.log.AsyncLogger;
import dev.balsa.member.ApplicationThreads;
import dev.balsa.member.Deadline;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.requests.ChangeCursor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A listener of a {@link ReplicatedMap}, until it is closed or its member stops. Safe for use by
 * many threads.
 */
public final class Subscription implements AutoCloseable {
  private static final System.Logger LOGGER = AsyncLogger.of(Subscription.class);

  private final ChangeCursor cursor;
  private volatile boolean isClosed;

  Subscription(ChangeCursor cursor) {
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
    } catch (InterruptedException | NotDone stopped) {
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

  /** Ends the calls. Does not wait for one that has begun. Idempotent. */
  @Override
  public void close() {
    isClosed = true;
    cursor.close();
  }
}
