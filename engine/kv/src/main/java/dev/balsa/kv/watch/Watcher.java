package dev.balsa.kv.watch;

import dev.balsa.kv.StoreView;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.watch.HistoryBatch.Replay;
import dev.balsa.kv.watch.HistoryBatch.Values;
import dev.balsa.kv.watch.WatchRequest.Option;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A cursor into the history. It holds no changes. */
final class Watcher {
  /** The states of a watcher. SYNCED and UNSYNCED are etcd's terms. */
  enum State {
    /** The watcher is in the index and has received all dispatched changes. */
    SYNCED,
    /** The watcher is in its stream's queue and is catching up from the history. */
    UNSYNCED,
    /** The watcher is waiting for the hub to reach its next revision. */
    AHEAD,
    /** The watcher is new or has ended. */
    DETACHED
  }

  final WatchStream stream;
  final long id;
  final WatchRequest request;
  final HistoryBatch.Filter filter;

  /** The store's revision when the watcher was created. */
  final long createRevision;

  /** The store's compaction revision when the watcher was created. */
  final long compactRevision;

  State state = State.DETACHED;

  /**
   * The first revision that may be sent. It is not updated while the watcher is synced, so changes
   * to other keys cost nothing.
   */
  long next;

  /** The number of changes of the next revision that have been read. */
  int offset;

  /** The revision after which the client would resume, judging by what it has been sent. */
  long sentRevision;

  long progressDueMillis;

  /** Its neighbors in a {@link WatcherList}. */
  @Nullable Watcher before;

  @Nullable Watcher after;

  /** Whether any events have been passed to the sink. */
  boolean hasEvents;

  Watcher(WatchStream stream, long id, WatchRequest request, StoreView view) {
    this.stream = stream;
    this.id = id;
    this.request = request;
    createRevision = view.revision();
    compactRevision = view.compactRevision();
    filter =
        new HistoryBatch.Filter(
            request.keys(),
            !request.has(Option.NO_PUT),
            !request.has(Option.NO_DELETE),
            request.has(Option.PREV_KV) ? Values.NEW_AND_PREVIOUS : Values.NEW);
  }

  /**
   * Filters changes to the watched keys. The result is usually the same list, so a sink can encode
   * it only once.
   */
  List<Change> select(List<Change> changes) {
    return filter.puts() && filter.deletions()
        ? changes
        : changes.stream().filter(filter::acceptsType).toList();
  }

  Replay replay() {
    if (next > createRevision) {
      return Replay.NONE;
    }
    return hasEvents ? Replay.REST : Replay.START;
  }

  WatchResponse.Events events(long revision, List<Change> changes, boolean partial) {
    boolean replayed = !changes.isEmpty() && changes.getFirst().revision() <= createRevision;
    return new WatchResponse.Events(id, revision, changes, request, partial, replayed);
  }
}
