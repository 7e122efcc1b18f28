package dev.balsa.internal.member;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.requests.KeyWatches;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.kv.watch.WatchResponse;
import dev.balsa.kv.watch.WatchSink;
import dev.balsa.kv.watch.WatchStream;

/** A watch on a member's own store. Its state is guarded by the {@link KeyWatches}. */
final class LocalWatch implements Watch, WatchSink {
  private final KeyWatches watches;
  private final KeyRange keys;
  private final WatchListener listener;
  private final WatchStream stream;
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
        stream.create(WatchRequest.of(keys, afterRevision + 1));
        watches.drain();
      }
    }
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
  public void send(WatchResponse response) {
    if (isClosed) {
      return;
    }
    StoreView view = watches.hub().view();
    // Changes at the compaction revision itself no longer have their previous values.
    if (response instanceof WatchResponse.Events events
        && events.changes().getFirst().revision() > view.compactRevision()) {
      isPaused = !listener.onChanges(events.changes());
    } else if (response instanceof WatchResponse.Events
        || response instanceof WatchResponse.Compacted) {
      stream.cancel(response.watchId());
      stream.create(WatchRequest.of(keys, view.revision() + 1));
      listener.onGap(view.revision());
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
