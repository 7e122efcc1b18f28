package dev.balsa.kv.watch;

import static java.util.Comparator.comparingLong;

import dev.balsa.kv.StoreView;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.history.ChangeCursor;
import dev.balsa.kv.watch.CompactedHistories.Retained;
import dev.balsa.kv.watch.HistoryBatch.Filter;
import dev.balsa.kv.watch.HistoryBatch.Query;
import dev.balsa.kv.watch.WatchRequest.Option;
import dev.balsa.kv.watch.Watcher.State;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a store's changes to watchers in order, exactly once, and in whole revisions. No method
 * takes time in proportion to a revision or to the number of watchers. Not thread-safe.
 *
 * <p>The hub reads each new change once and looks up the <em>synced</em> watchers of its key. A
 * watcher that starts in the past, or whose sink is not ready, is <em>unsynced</em>: it records a
 * revision and reads the history from there when it is its client's turn. If a batch is too large
 * or has too many watchers to be sent in one turn, the hub only <em>marks</em> those watchers as
 * unsynced. Nothing is queued, and a slow watcher is canceled only if its next revision is
 * compacted.
 *
 * <p>The owner runs the following after each new view, after each call to a stream, and at {@link
 * #deadlineMillis()}:
 *
 * <pre>{@code
 * hub.advance(store.view(), now);
 * while (hub.hasWork()) hub.turn();
 * }</pre>
 *
 * <p>This class is long because all transitions of a watcher depend on the dispatched revision.
 */
public final class WatchHub {
  /** How many batches may be sent, or looked up for marking, in one turn. */
  private static final int BATCHES_PER_TURN = 16;

  /** The work of marking a watcher, in lookups. */
  private static final int MARK_WORK = 16;

  private static final int NOTIFICATIONS_PER_TURN = 16;

  /**
   * The dispatched changes whose synced watchers have not all been marked.
   *
   * @param changes null if the changes were lost to a compaction, which affects every watcher
   * @param first the first of their revisions
   */
  private record Marking(@Nullable ChangeCursor changes, long first) {}

  private record Read(Query query, HistoryBatch batch) {}

  private final WatchLimits limits;
  private final CompactedHistories compacted;
  private final WatchIndex synced = new WatchIndex();
  private final NavigableSet<Watcher> ahead =
      new TreeSet<>(
          comparingLong((Watcher each) -> each.next)
              .thenComparingLong(each -> each.stream.number)
              .thenComparingLong(each -> each.id));

  /** The streams that may have messages to send. */
  private final StreamQueue runnable = new StreamQueue();

  /** The closed streams that still have watchers. */
  private final Queue<WatchStream> closing = new ArrayDeque<>();

  /** The watchers that receive progress notifications, in deadline order. */
  private final SequencedSet<Watcher> notified = new LinkedHashSet<>();

  private StoreView view;
  private long nowMillis;

  /** The revision up to which synced watchers have all changes, once marking has finished. */
  private long dispatched;

  private @Nullable Marking marking;
  private @Nullable Change marked;

  /** The last read, which the next watcher of the same range usually repeats. */
  private @Nullable Read lastRead;

  private long openedStreams;
  private int streamCount;
  private int watcherCount;

  /** Creates a hub without streams, at time 0. */
  public WatchHub(StoreView view, WatchLimits limits) {
    this.view = view;
    this.limits = limits;
    compacted = new CompactedHistories(limits);
    dispatched = view.revision();
  }

  /** Opens the only stream of a client. The caller must close it. */
  public WatchStream open(WatchSink sink) {
    return open(sink, sink);
  }

  /**
   * Opens a stream without watchers. The caller must close it.
   *
   * @param client streams with equal clients share their turns
   */
  public WatchStream open(WatchSink sink, Object client) {
    streamCount++;
    return new WatchStream(this, sink, client, openedStreams++);
  }

  /**
   * Updates the view and the time. The view may come from a snapshot; an older view is ignored.
   * Views may be skipped, but if a revision is compacted before the hub has seen it, the watchers
   * that might need it are canceled. {@link ViewQueue} prevents this.
   *
   * @param nowMillis the monotonic time
   */
  public void advance(StoreView next, long nowMillis) {
    this.nowMillis = nowMillis;
    if (next.appliedIndex() >= view.appliedIndex()) {
      if (next.compactRevision() > view.compactRevision()) {
        compacted.add(view, next.compactRevision(), nowMillis);
        lastRead = null;
      }
      view = next;
    }
    trim();
  }

  /** Returns the hub's latest view. */
  public StoreView view() {
    return view;
  }

  /** Returns whether {@link #turn} has work to do. */
  public boolean hasWork() {
    return dispatched < view.revision()
        || !isSettled()
        || !runnable.isEmpty()
        || !closing.isEmpty()
        || progressDeadlineMillis() <= nowMillis;
  }

  /** Does a limited amount of each kind of work, so that it returns quickly. */
  public void turn() {
    if (marking == null && dispatched < view.revision()) {
      dispatch();
    }
    if (marking != null) {
      mark(marking);
    }
    for (int i = 0; i < limits.batchChangesMax() && marking == null && !isSettled(); i++) {
      move(ahead.first(), ahead.first().next);
    }
    if (!runnable.isEmpty()) {
      serve(runnable.removeNext());
    }
    for (int i = 0; i < NOTIFICATIONS_PER_TURN && progressDeadlineMillis() <= nowMillis; i++) {
      notifyProgress(notified.getFirst());
    }
    if (!closing.isEmpty()) {
      removeWatchers(closing.remove());
    }
    if (runnable.isEmpty()) {
      lastRead = null;
    }
    trim();
  }

  /** Returns when the hub next needs to be advanced and run, or {@link Long#MAX_VALUE}. */
  public long deadlineMillis() {
    return Math.min(progressDeadlineMillis(), compacted.deadlineMillis());
  }

  /** Returns the size of the compacted changes that the hub retains, in bytes. */
  public long compactedBytes() {
    return compacted.sizeBytes();
  }

  /** Drops the compacted changes that only unsynced watchers need, which cancels those watchers. */
  public void dropCompacted() {
    compacted.trim(marking == null ? dispatched : marking.first - 1, false, nowMillis);
    lastRead = null;
  }

  public int streamCount() {
    return streamCount;
  }

  public int watcherCount() {
    return watcherCount;
  }

  /** Returns the number of unsynced watchers. */
  public int slowWatcherCount() {
    return watcherCount - synced.size() - ahead.size();
  }

  private long progressDeadlineMillis() {
    return notified.isEmpty() ? Long.MAX_VALUE : notified.getFirst().progressDueMillis;
  }

  /** Returns whether the state of every watcher reflects the dispatched revision. */
  private boolean isSettled() {
    return marking == null && (ahead.isEmpty() || ahead.first().next - 1 > dispatched);
  }

  private void trim() {
    if (marking == null) {
      compacted.trim(dispatched, !isSettled() || slowWatcherCount() > 0, nowMillis);
    }
  }

  private void dispatch() {
    if (synced.size() == 0) {
      dispatched = view.revision();
      return;
    }
    long first = dispatched + 1;
    Query query = query(Filter.ALL, first, 0, view.revision(), 0);
    if (query == null) {
      dispatched = compacted.startAfter(first, view.compactRevision()) - 1;
      marking = new Marking(null, first);
      return;
    }
    HistoryBatch batch = HistoryBatch.read(query, limits);
    dispatched = batch.lastRevision();
    if (batch.isPartial()
        || !synced.match(batch.changes(), BATCHES_PER_TURN * limits.batchBytesMax(), this::offer)) {
      ChangeCursor changes = query.history().from(first);
      marking = new Marking(changes, first);
      marked = changes.next();
    }
  }

  /** Returns a query of the oldest suitable history, or null if {@code first} is compacted. */
  private @Nullable Query query(
      Filter filter, long first, int offset, long last, long compactRevisionMin) {
    Retained old = compacted.find(first, compactRevisionMin);
    if (old != null) {
      return new Query(old.history(), filter, first, offset, Math.min(last, old.revision()));
    }
    return first < view.compactRevision()
        ? null
        : new Query(view.history(), filter, first, offset, last);
  }

  private void offer(Watcher watcher, List<Change> ofItsKeys) {
    List<Change> changes = watcher.select(ofItsKeys);
    if (watcher.state != State.SYNCED || watcher.next > dispatched || changes.isEmpty()) {
      return;
    }
    var events = new WatchResponse.Events(watcher.id, dispatched, changes, watcher.request, false);
    if (watcher.stream.isIdle() && watcher.stream.reserve(watcher, events)) {
      restartInterval(watcher);
      watcher.stream.send(watcher, events);
    } else if (watcher.state == State.SYNCED) {
      move(watcher, changes.getFirst().revision());
    }
  }

  /**
   * Marks some watchers. A marked watcher leaves the index, and none enters it meanwhile, so the
   * total work is the sum and not the product of the changes and the watchers.
   */
  private void mark(Marking batch) {
    ChangeCursor changes = batch.changes;
    for (int work = 0; work < BATCHES_PER_TURN * limits.batchChangesMax(); work++) {
      Change change = marked;
      if (synced.size() == 0
          || (changes != null && (change == null || change.revision() > dispatched))) {
        marking = null;
        marked = null;
        return;
      }
      Watcher watcher = change == null ? synced.any() : synced.anyOf(change.key());
      if (watcher == null) {
        marked = changes == null ? null : changes.next();
      } else {
        move(watcher, change == null ? batch.first : change.revision());
        work += MARK_WORK;
      }
    }
  }

  private void serve(WatchStream stream) {
    if (!stream.sink.isReady()) {
      return;
    }
    Watcher watcher = stream.nextUnsynced();
    if (watcher != null) {
      catchUp(watcher);
    }
    if (isSettled()) {
      stream.sendRequestedProgress(dispatched);
    }
    schedule(stream);
  }

  private void catchUp(Watcher watcher) {
    WatchStream stream = watcher.stream;
    Query query =
        query(watcher.filter, watcher.next, watcher.offset, dispatched, watcher.compactRevision);
    if (query == null) {
      remove(watcher);
      stream.sink.send(
          new WatchResponse.Compacted(watcher.id, view.revision(), view.compactRevision()));
      return;
    }
    HistoryBatch batch = read(query);
    var events =
        new WatchResponse.Events(
            watcher.id, batch.lastRevision(), batch.changes(), watcher.request, batch.isPartial());
    boolean sends = !batch.changes().isEmpty() || (stream.isWithinRevision() && !batch.isPartial());
    if (sends && !stream.reserve(watcher, events)) {
      return;
    }
    move(watcher, batch.isPartial() ? batch.lastRevision() : batch.lastRevision() + 1);
    watcher.offset = batch.offset();
    if (sends) {
      restartInterval(watcher);
      stream.send(watcher, events);
    }
  }

  private HistoryBatch read(Query query) {
    if (lastRead == null || !lastRead.query.equals(query)) {
      lastRead = new Read(query, HistoryBatch.read(query, limits));
    }
    return lastRead.batch;
  }

  private void notifyProgress(Watcher watcher) {
    restartInterval(watcher);
    if (watcher.state == State.SYNCED && watcher.stream.isIdle()) {
      long revision = marking == null ? dispatched : marking.first - 1;
      watcher.stream.sink.send(new WatchResponse.Progress(watcher.id, revision));
    }
  }

  private void restartInterval(Watcher watcher) {
    if (watcher.request.has(Option.PROGRESS_NOTIFY)) {
      watcher.progressDueMillis = nowMillis + limits.progressIntervalMillis();
      notified.addLast(watcher);
    }
  }

  /** Sets the cursor to the start of a revision. No other method attaches a watcher. */
  void move(Watcher watcher, long next) {
    detach(watcher);
    watcher.next = next;
    watcher.offset = 0;
    if (next <= dispatched) {
      watcher.state = State.UNSYNCED;
      watcher.stream.unsynced.add(watcher);
      schedule(watcher.stream);
    } else if (next - 1 == dispatched && marking == null) {
      watcher.state = State.SYNCED;
      synced.add(watcher);
    } else {
      watcher.state = State.AHEAD;
      watcher.stream.aheadCount++;
      ahead.add(watcher);
    }
  }

  private void detach(Watcher watcher) {
    switch (watcher.state) {
      case SYNCED -> synced.remove(watcher);
      case UNSYNCED -> watcher.stream.unsynced.remove(watcher);
      case AHEAD -> {
        watcher.stream.aheadCount--;
        ahead.remove(watcher);
      }
      case DETACHED -> {}
    }
    watcher.state = State.DETACHED;
  }

  void add(Watcher watcher, long first) {
    watcherCount++;
    move(watcher, first);
    restartInterval(watcher);
  }

  void remove(Watcher watcher) {
    watcher.stream.forget(watcher);
    watcherCount--;
    detach(watcher);
    notified.remove(watcher);
  }

  void schedule(WatchStream stream) {
    if (stream.hasWork()) {
      runnable.add(stream);
    }
  }

  void close(WatchStream stream) {
    streamCount--;
    runnable.remove(stream);
    removeWatchers(stream);
  }

  private void removeWatchers(WatchStream closed) {
    for (int i = 0; i < limits.batchChangesMax() && !closed.watchers.isEmpty(); i++) {
      remove(closed.watchers.firstEntry().getValue());
    }
    if (!closed.watchers.isEmpty()) {
      closing.add(closed);
    }
  }
}
