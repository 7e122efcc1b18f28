package dev.balsa.kv.watch;

import dev.balsa.kv.Change;
import dev.balsa.kv.watch.WatchRequest.Option;
import java.util.List;

/** A cursor into the history. It holds no changes. */
final class Watcher {
  /** The states of a watcher. SYNCED and UNSYNCED are etcd's terms. */
  enum State {
    /** The watcher is in the index and has received all dispatched changes. */
    SYNCED,
    /** The watcher is in its stream's queue and is catching up from the history. */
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
   * The first revision that may be sent. It is not updated while the watcher is synced, so changes
   * to other keys cost nothing.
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

  /**
   * Returns whether a change to one of the watched keys matches the start revision and the filters.
   */
  boolean matches(Change change) {
    return change.revision() >= next && (change.after() == null ? wantsDeletions : wantsPuts);
  }

  /**
   * Returns the matching changes. This is usually the same list, so a sink can encode it only once.
   */
  List<Change> select(List<Change> changes) {
    return wantsPuts && wantsDeletions && changes.getFirst().revision() >= next
        ? changes
        : changes.stream().filter(this::matches).toList();
  }
}
