package dev.balsa.internal.local;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.RevisionParts;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.requests.KeyWatches;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.kv.watch.WatchResponse;
import dev.balsa.kv.watch.WatchSink;
import dev.balsa.kv.watch.WatchStream;
import dev.balsa.log.statefiles.CorruptFileException;
import java.util.List;

/** A watch on a member's own store. Its state is guarded by the {@link KeyWatches}. */
final class LocalWatch implements Watch, WatchSink {
  private final KeyWatches watches;
  private final KeyRange keys;
  private final WatchListener listener;
  private final WatchStream stream;
  private final RevisionParts parts = new RevisionParts();
  private boolean isPaused;
  private boolean isClosed;

  LocalWatch(KeyWatches watches, KeyRange keys, long afterRevision, WatchListener listener) {
    this.watches = watches;
    this.keys = keys;
    this.listener = listener;
    synchronized (watches) {
      this.stream = watches.open(this, this::fail);
      if (watches.isClosed()) {
        fail();
      } else {
        create(afterRevision);
        watches.drain();
      }
    }
  }

  private void create(long afterRevision) {
    stream.create(WatchRequest.of(keys, afterRevision + 1, WatchRequest.Option.PREV_KV));
  }

  private void fail() {
    if (!isClosed) {
      close();
      listener.onFailure(
          new RejectedException(RejectedException.Reason.CLOSED, "the member has stopped"));
    }
  }

  @Override
  public boolean isReady() {
    return !isPaused;
  }

  @Override
  public boolean acceptsParts() {
    return true;
  }

  @Override
  public void send(WatchResponse response) {
    if (isClosed) {
      return;
    }
    StoreView view = watches.hub().view();
    // Changes at the compaction revision itself no longer have their previous values.
    if (response instanceof WatchResponse.Events events
        && (events.changes().isEmpty()
            || events.changes().getFirst().revision() > view.compactRevision())
        && parts.add(events.changes())) {
      if (!events.partial()) {
        List<Change> changes = parts.take();
        isPaused = !changes.isEmpty() && !listener.onChanges(changes);
      }
    } else if (response instanceof WatchResponse.Events
        || response instanceof WatchResponse.Compacted) {
      parts.take();
      stream.cancel(response.watchId());
      create(view.revision());
      listener.onGap(view.revision());
    }
  }

  /**
   * The store publishes a new view when a table is readable again, so the watch only has to wait.
   */
  @Override
  public void onReadFailure(Throwable failure) {
    if (!isClosed && !(failure instanceof CorruptFileException)) {
      close();
      listener.onFailure(new IllegalStateException("cannot read the watched changes", failure));
    }
  }

  @Override
  public void resume() {
    synchronized (watches) {
      if (isPaused && !isClosed) {
        isPaused = false;
        stream.onReady();
        watches.drain();
      }
    }
  }

  @Override
  public void close() {
    synchronized (watches) {
      isClosed = true;
      watches.end(stream);
    }
  }
}
