package dev.balsa.kv.watch;

import static dev.balsa.kv.watch.WatchResponse.NO_WATCH_ID;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * A set of watchers that share a sink, like those of one etcd {@code Watch} call. It must be used
 * only on its hub's thread. Any method may leave work for {@link WatchHub#turn}.
 */
public final class WatchStream {
  private final WatchHub hub;
  final WatchSink sink;
  final Map<Long, Watcher> watchers = new LinkedHashMap<>();
  final SequencedSet<Watcher> unsynced = new LinkedHashSet<>();

  /** The minimum revision that satisfies the pending progress request. */
  long progressRevision;

  private long nextId;
  private boolean closed;

  WatchStream(WatchHub hub, WatchSink sink) {
    this.hub = hub;
    this.sink = sink;
  }

  /**
   * Adds a watcher and sends {@link WatchResponse.Created}, or sends {@link
   * WatchResponse.Rejected}. The next revision is relative to the hub's view, so call {@link
   * WatchHub#advance} first. A closed stream sends nothing.
   *
   * @return the watcher's ID, or {@link WatchResponse#NO_WATCH_ID} if none was created
   */
  public long create(WatchRequest request) {
    if (closed) {
      return NO_WATCH_ID;
    }
    long revision = hub.view().revision();
    String rejection = rejection(request);
    if (rejection != null) {
      sink.send(new WatchResponse.Rejected(revision, rejection));
      return NO_WATCH_ID;
    }
    long id = request.watchId() == 0 ? freeId() : request.watchId();
    long first = request.startRevision() == 0 ? revision + 1 : request.startRevision();
    hub.add(new Watcher(this, id, request, first));
    sink.send(new WatchResponse.Created(id, revision));
    return id;
  }

  /** Cancels a watcher and sends {@link WatchResponse.Canceled}. An unknown ID is ignored. */
  public void cancel(long watchId) {
    Watcher watcher = watchers.get(watchId);
    if (watcher != null) {
      hub.remove(watcher);
      sink.send(new WatchResponse.Canceled(watchId, hub.view().revision()));
    }
  }

  /**
   * Requests one {@link WatchResponse.Progress} for the entire stream. It is sent when every
   * watcher has received all changes in the hub's current view. Pending requests share one
   * response. As in etcd, nothing is sent if the stream has no watchers, or has one that starts
   * after the next revision.
   */
  public void requestProgress() {
    progressRevision = hub.view().revision();
    hub.requestProgress(this);
  }

  /** Reports that the sink is ready again. */
  public void onReady() {
    hub.schedule(this);
  }

  /** Cancels all watchers without sending a message. */
  public void close() {
    closed = true;
    List.copyOf(watchers.values()).forEach(hub::remove);
    hub.forget(this);
  }

  private @Nullable String rejection(WatchRequest request) {
    if (request.startRevision() < 0) {
      return "etcdserver: mvcc: required revision has been compacted";
    }
    if (request.keys().isEmpty()) {
      return "mvcc: watcher range is empty";
    }
    if (request.watchId() == NO_WATCH_ID) {
      return "balsa: watch ID -1 is reserved for the whole stream; choose another ID";
    }
    if (request.watchId() != 0 && watchers.containsKey(request.watchId())) {
      return "mvcc: duplicate watch ID provided on the WatchStream";
    }
    return hub.hasCapacityFor(request)
        ? null
        : "balsa: too many watchers; cancel some, or give the member a larger heap";
  }

  private long freeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }
}
