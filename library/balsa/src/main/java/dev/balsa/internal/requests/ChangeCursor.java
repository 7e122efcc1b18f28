package dev.balsa.internal.requests;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.Change;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.kv.watch.WatchResponse;
import dev.balsa.kv.watch.WatchSink;
import dev.balsa.kv.watch.WatchStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the changes to a key range from the history, in batches. Not thread-safe, except that any
 * thread may close it.
 */
public final class ChangeCursor implements AutoCloseable {
  /**
   * The changes of complete revisions, or a gap.
   *
   * @param gapRevision the revision up to which changes were skipped because of compaction, or 0
   */
  public record Batch(List<Change> changes, long gapRevision) {
    private static final Batch EMPTY = new Batch(List.of(), 0);
  }

  private final KeyWatches watches;
  private final KeyRange keys;
  private final Signal arrived = new Signal();
  private final WatchStream stream;

  /** The hub sends no further batch until this one is read. Guarded by the watches. */
  private @Nullable Batch unread;

  public ChangeCursor(KeyWatches watches, KeyRange keys, long afterRevision) {
    this.watches = watches;
    this.keys = keys;
    synchronized (watches) {
      this.stream = watches.open(new Sink(), arrived::raise);
      stream.create(WatchRequest.of(keys, afterRevision + 1));
      watches.drain();
    }
  }

  /**
   * Waits for the next batch. The batch is empty at the deadline, after a close, or on a spurious
   * wakeup.
   *
   * @throws RejectedException if the member has stopped
   */
  public Batch next(Deadline deadline) throws InterruptedException {
    watches.requireOpen();
    arrived.await(deadline);
    synchronized (watches) {
      Batch batch = unread;
      if (batch == null) {
        return Batch.EMPTY;
      }
      unread = null;
      stream.onReady();
      watches.drain();
      return batch;
    }
  }

  @Override
  public void close() {
    watches.end(stream);
    arrived.raise();
  }

  private final class Sink implements WatchSink {
    @Override
    public boolean isReady() {
      return unread == null;
    }

    @Override
    public void send(WatchResponse response) {
      StoreView view = watches.hub().view();
      // Changes at the compaction revision itself no longer have their previous values.
      if (response instanceof WatchResponse.Events events
          && events.changes().getFirst().revision() > view.compactRevision()) {
        unread = new Batch(events.changes(), 0);
        arrived.raise();
      } else if (response instanceof WatchResponse.Events
          || response instanceof WatchResponse.Compacted) {
        unread = new Batch(List.of(), view.revision());
        stream.cancel(response.watchId());
        stream.create(WatchRequest.of(keys, view.revision() + 1));
        arrived.raise();
      }
    }
  }
}
