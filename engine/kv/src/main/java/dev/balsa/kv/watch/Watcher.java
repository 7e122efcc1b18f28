package dev.balsa.kv.watch;

import dev.balsa.kv.Change;
import dev.balsa.kv.watch.WatchRequest.Option;
import java.util.List;

/** A cursor into the history. It holds no changes. */
final class Watcher {
  /** The first two names are etcd's. */
  enum State {
    /** In the index: it has everything that the hub has dispatched. */
    SYNCED,
    /** In the queue of its stream: it reads the history by itself. */
    UNSYNCED,
    ENDED
  }

  final WatchStream stream;
  final long id;
  final WatchRequest request;
  private final boolean wantsPuts;
  private final boolean wantsDeletions;

  State state = State.UNSYNCED;

  /**
   * The first revision that it may be sent. While it is synced this field stands still, so that a
   * change of other keys costs it nothing.
   */
  long next;

  long progressDueMillis;

  Watcher(WatchStream stream, long id, WatchRequest request, long next) {
    this.stream = stream;
    this.id = id;
    this.request = request;
    this.next = next;
    wantsPuts = !request.has(Option.NO_PUT);
    wantsDeletions = !request.has(Option.NO_DELETE);
  }

  /** Whether a change of one of its keys passes its start revision and its filters. */
  boolean wants(Change change) {
    return change.revision() >= next && (change.after() == null ? wantsDeletions : wantsPuts);
  }

  /** The changes that it wants. Usually that is the same list, which a sink then encodes once. */
  List<Change> select(List<Change> changes) {
    return wantsPuts && wantsDeletions && changes.getFirst().revision() >= next
        ? changes
        : changes.stream().filter(this::wants).toList();
  }
}
