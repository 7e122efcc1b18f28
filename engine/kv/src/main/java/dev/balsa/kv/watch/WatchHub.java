package dev.balsa.kv.watch;

import dev.balsa.kv.Change;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.watch.WatchRequest.Option;
import dev.balsa.kv.watch.Watcher.State;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Delivers a store's changes to watchers in order, exactly once, and in whole revisions. Not
 * thread-safe.
 *
 * <p>The hub reads each new change once and looks up the <em>synced</em> watchers of its key. A
 * watcher that starts in the past, or whose sink is not ready, is <em>unsynced</em>: it records a
 * revision and reads the history from there when the sink is ready. Nothing is queued, and a slow
 * watcher is canceled only if its next revision is compacted.
 *
 * <p>The owner runs the following after each new view, after each call to a stream, and at {@link
 * #deadlineMillis()}:
 *
 * <pre>{@code
 * hub.advance(store.view(), now);
 * while (hub.hasWork()) hub.turn();
 * }</pre>
 */
public final class WatchHub {
  /** The maximum number of batches that unsynced watchers may read in one turn. */
  private static final int BATCHES_PER_TURN = 4;

  private final WatchLimits limits;
  private final WatchIndex synced = new WatchIndex();
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final Set<WatchStream> progressRequested = new LinkedHashSet<>();

  /** The streams that may have messages to send, served round-robin. */
  private final SequencedSet<WatchStream> runnable = new LinkedHashSet<>();

  /** The watchers that receive progress notifications, in deadline order. */
  private final SequencedSet<Watcher> notified = new LinkedHashSet<>();

  private StoreView view;
  private long nowMillis;

  /**
   * The revision up to which synced watchers have all changes. The view contains all later changes.
   */
  private long dispatched;

  private int watcherCount;
  private long watcherBytes;

  /** Creates a hub without streams, at time 0. */
  public WatchHub(StoreView view, WatchLimits limits) {
    this.view = view;
    this.limits = limits;
    dispatched = view.revision();
  }

  /** Opens a stream without watchers. The caller must close it. */
  public WatchStream open(WatchSink sink) {
    WatchStream stream = new WatchStream(this, sink);
    streams.add(stream);
    return stream;
  }

  /**
   * Updates the view and the time. The view may come from a snapshot; an older view is ignored.
   * Views may be skipped, but if a revision is compacted before the hub has processed it, the
   * watchers that might need it are canceled. {@link ViewQueue} prevents this.
   *
   * @param nowMillis the monotonic time
   */
  public void advance(StoreView next, long nowMillis) {
    this.nowMillis = nowMillis;
    if (next.appliedIndex() < view.appliedIndex()) {
      return;
    }
    while (dispatched < Math.min(view.revision(), next.compactRevision())) {
      dispatch();
    }
    view = next;
    if (dispatched + 1 < next.compactRevision()) {
      skipCompacted();
    }
  }

  /** Returns the hub's latest view. */
  public StoreView view() {
    return view;
  }

  /** Returns whether {@link #turn} has work to do. */
  public boolean hasWork() {
    return dispatched < view.revision() || !runnable.isEmpty() || deadlineMillis() <= nowMillis;
  }

  /**
   * Sends a limited number of batches and any due progress notifications, so that it returns
   * quickly.
   */
  public void turn() {
    if (dispatched < view.revision()) {
      dispatch();
    }
    for (int i = 0; i < BATCHES_PER_TURN && !runnable.isEmpty(); i++) {
      serve(runnable.removeFirst());
    }
    while (deadlineMillis() <= nowMillis) {
      notifyProgress(notified.getFirst());
    }
  }

  /** Returns when the next periodic progress notification is due, or {@link Long#MAX_VALUE}. */
  public long deadlineMillis() {
    return notified.isEmpty() ? Long.MAX_VALUE : notified.getFirst().progressDueMillis;
  }

  public int streamCount() {
    return streams.size();
  }

  public int watcherCount() {
    return watcherCount;
  }

  /** Returns the number of unsynced watchers. */
  public int slowWatcherCount() {
    return watcherCount - synced.size();
  }

  private void dispatch() {
    if (synced.size() == 0) {
      dispatched = view.revision();
      return;
    }
    HistoryBatch batch =
        HistoryBatch.read(view, dispatched + 1, view.revision(), change -> true, limits);
    dispatched = batch.lastRevision();
    synced.match(batch.changes(), this::offer);
  }

  private void offer(Watcher watcher, List<Change> ofItsKeys) {
    List<Change> changes = watcher.select(ofItsKeys);
    if (watcher.state != State.SYNCED || changes.isEmpty()) {
      return;
    }
    if (watcher.stream.sink.isReady()) {
      send(watcher, changes, dispatched);
    } else {
      move(watcher, changes.getFirst().revision());
    }
  }

  /**
   * Some revisions were compacted before they were dispatched, so any watcher may have missed
   * changes.
   */
  private void skipCompacted() {
    long missed = dispatched + 1;
    dispatched = view.compactRevision() - 1;
    for (WatchStream stream : streams) {
      for (Watcher watcher : stream.watchers.values()) {
        if (watcher.state == State.SYNCED) {
          move(watcher, Math.max(watcher.next, missed));
        }
      }
    }
  }

  private void serve(WatchStream stream) {
    if (!stream.sink.isReady()) {
      return;
    }
    if (!stream.unsynced.isEmpty()) {
      catchUp(stream.unsynced.getFirst());
    }
    if (stream.unsynced.isEmpty()
        && dispatched >= stream.progressRevision
        && stream.sink.isReady()
        && progressRequested.remove(stream)
        && !stream.watchers.isEmpty()
        && stream.watchers.values().stream().allMatch(this::isAtDispatched)) {
      stream.sink.send(new WatchResponse.Progress(WatchResponse.NO_WATCH_ID, dispatched));
    }
    schedule(stream);
  }

  private void catchUp(Watcher watcher) {
    if (watcher.next < view.compactRevision()) {
      remove(watcher);
      watcher.stream.sink.send(
          new WatchResponse.Compacted(watcher.id, view.revision(), view.compactRevision()));
      return;
    }
    KeyRange keys = watcher.request.keys();
    HistoryBatch batch =
        HistoryBatch.read(
            view,
            firstToRead(watcher),
            dispatched,
            change -> watcher.matches(change) && keys.contains(change.key()),
            limits);
    move(watcher, batch.lastRevision() + 1);
    if (!batch.changes().isEmpty()) {
      send(watcher, batch.changes(), batch.lastRevision());
    }
  }

  /**
   * Uses the key index, because after a reconnect, thousands of watchers of idle keys would
   * otherwise each scan the same history.
   */
  private long firstToRead(Watcher watcher) {
    KeyRange keys = watcher.request.keys();
    if (!WatchIndex.isOneKey(keys)) {
      return watcher.next;
    }
    Change first = view.history().firstAfter(watcher.next - 1, keys.from());
    return first == null ? dispatched + 1 : first.revision();
  }

  private void send(Watcher watcher, List<Change> changes, long revision) {
    restartInterval(watcher);
    watcher.stream.sink.send(
        new WatchResponse.Events(watcher.id, revision, changes, watcher.request));
  }

  private void notifyProgress(Watcher watcher) {
    restartInterval(watcher);
    if (isAtDispatched(watcher) && watcher.stream.sink.isReady()) {
      watcher.stream.sink.send(new WatchResponse.Progress(watcher.id, dispatched));
    }
  }

  /**
   * A client resumes from the notified revision. If that preceded its start revision, it would
   * receive unwanted changes.
   */
  private boolean isAtDispatched(Watcher watcher) {
    return watcher.state == State.SYNCED && watcher.next - 1 <= dispatched;
  }

  private void restartInterval(Watcher watcher) {
    if (watcher.request.has(Option.PROGRESS_NOTIFY)) {
      watcher.progressDueMillis = nowMillis + limits.progressIntervalMillis();
      notified.addLast(watcher);
    }
  }

  /** Sets the cursor. This is the only method that marks a watcher as synced or unsynced. */
  private void move(Watcher watcher, long next) {
    detach(watcher);
    watcher.next = next;
    if (next > dispatched) {
      watcher.state = State.SYNCED;
      synced.add(watcher);
    } else {
      watcher.state = State.UNSYNCED;
      watcher.stream.unsynced.add(watcher);
      runnable.add(watcher.stream);
    }
  }

  private void detach(Watcher watcher) {
    if (watcher.state == State.SYNCED) {
      synced.remove(watcher);
    } else {
      watcher.stream.unsynced.remove(watcher);
    }
  }

  boolean hasCapacityFor(WatchRequest request) {
    return watcherBytes + request.sizeBytes() <= limits.watcherBytesMax();
  }

  void add(Watcher watcher) {
    watcher.stream.watchers.put(watcher.id, watcher);
    watcherCount++;
    watcherBytes += watcher.request.sizeBytes();
    move(watcher, watcher.next);
    restartInterval(watcher);
  }

  void remove(Watcher watcher) {
    watcher.stream.watchers.remove(watcher.id);
    watcherCount--;
    watcherBytes -= watcher.request.sizeBytes();
    detach(watcher);
    notified.remove(watcher);
    watcher.state = State.ENDED;
  }

  void requestProgress(WatchStream stream) {
    if (!stream.watchers.isEmpty()) {
      progressRequested.add(stream);
      runnable.add(stream);
    }
  }

  void schedule(WatchStream stream) {
    if (!stream.unsynced.isEmpty() || progressRequested.contains(stream)) {
      runnable.add(stream);
    }
  }

  void forget(WatchStream stream) {
    streams.remove(stream);
    progressRequested.remove(stream);
    runnable.remove(stream);
  }
}
