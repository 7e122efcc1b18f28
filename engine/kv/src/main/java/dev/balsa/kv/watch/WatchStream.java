package dev.balsa.kv.watch;

import static dev.balsa.kv.watch.WatchResponse.NO_WATCH_ID;

import dev.balsa.kv.history.Change;
import dev.balsa.kv.watch.WatchResponse.Events;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of watchers that share a sink, like those of one etcd {@code Watch} call. It must be used
 * only on its hub's thread. Any method may leave work for {@link WatchHub#turn}.
 */
public final class WatchStream {
  private final WatchHub hub;
  final WatchSink sink;
  final Object client;
  final long number;
  final NavigableMap<Long, Watcher> watchers = new TreeMap<>();
  final WatcherList unsynced = new WatcherList();
  int aheadCount;

  /** True while the next unsynced watcher waits for the disk. Synced watchers are not affected. */
  boolean awaitsRead;

  /** The watcher whose events must be sent next, because they were declined or are incomplete. */
  private @Nullable Watcher current;

  /** Non-null within a revision. Holds its parts so far if the sink does not accept parts. */
  private @Nullable List<Change> parts;

  private boolean progressRequested;

  /** The minimum revision that satisfies a progress request. */
  private long progressRevision;

  /** The revision of the last progress response that all current watchers were sent, or 0. */
  private long reportedRevision;

  private long sizeBytes;
  private long nextId;
  private boolean closed;

  WatchStream(WatchHub hub, WatchSink sink, Object client, long number) {
    this.hub = hub;
    this.sink = sink;
    this.client = client;
    this.number = number;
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
    Watcher watcher = new Watcher(this, id, request, hub.view());
    watcher.sentRevision = first - 1;
    watchers.put(id, watcher);
    sizeBytes += request.sizeBytes();
    progressRevision = revision;
    reportedRevision = 0;
    hub.add(watcher, first);
    sink.send(new WatchResponse.Created(id, revision));
    return id;
  }

  /** Cancels a watcher and sends {@link WatchResponse.Canceled}. An unknown ID is ignored. */
  public void cancel(long watchId) {
    Watcher watcher = watchers.get(watchId);
    if (watcher != null && !closed) {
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
    progressRequested = !watchers.isEmpty();
    hub.schedule(this);
  }

  /**
   * Prepares the client to resume its watchers elsewhere, because the stream is about to end. Sends
   * {@link WatchResponse.Progress} immediately, even if the sink is not ready, to each watcher
   * whose last message a compaction has passed. The client would otherwise ask for a compacted
   * revision. Takes time in proportion to the watchers of this stream.
   */
  public void prepareToResume() {
    for (Watcher watcher : List.copyOf(watchers.values())) {
      long revision = hub.receivedRevision(watcher);
      long sentRevision = Math.max(watcher.sentRevision, reportedRevision);
      if (!closed && sentRevision < Math.min(revision, hub.view().compactRevision())) {
        sendProgress(watcher, revision);
      }
    }
  }

  /**
   * Sends a revision again, before any other events. A sink may call this when it receives the last
   * part of that revision, for example after measuring the parts.
   */
  public void resend(Events lastPart) {
    current = Objects.requireNonNull(watchers.get(lastPart.watchId()));
    current.sentRevision = 0; // the sink has not passed the events on
    hub.move(current, lastPart.revision());
  }

  /** Returns the total {@link WatchRequest#sizeBytes} of the watchers. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Reports that the sink is ready again. */
  public void onReady() {
    hub.schedule(this);
  }

  /** Cancels all watchers without sending a message. */
  public void close() {
    if (!closed) {
      closed = true;
      hub.close(this);
    }
  }

  boolean hasWork() {
    return !closed && !awaitsRead && (unsynced.size() > 0 || progressRequested);
  }

  boolean isClosed() {
    return closed;
  }

  /** Returns whether any watcher may send a message now. */
  boolean isIdle() {
    return !closed && current == null && sink.isReady();
  }

  boolean isWithinRevision() {
    return parts != null;
  }

  @Nullable Watcher nextUnsynced() {
    return current != null ? current : unsynced.first();
  }

  boolean reserve(Watcher watcher, Events events) {
    current = watcher;
    // Reserving memory may close a connection, and with it this stream.
    return sink.reserve(events) && !closed;
  }

  void send(Watcher watcher, Events events) {
    watcher.hasEvents = true;
    List<Change> collected = parts == null && events.partial() ? new ArrayList<>() : parts;
    parts = events.partial() ? collected : null;
    current = events.partial() ? watcher : null;
    if (!events.partial() && !events.changes().isEmpty()) {
      // etcd's Go client resumes after its last event, and ignores the revision in the header.
      watcher.sentRevision = events.changes().getLast().revision();
    }
    if (collected == null || sink.acceptsParts()) {
      sink.send(events);
      return;
    }
    collected.addAll(events.changes());
    if (!events.partial()) {
      List<Change> whole = Collections.unmodifiableList(collected);
      sink.send(watcher.events(events.revision(), whole, /* partial= */ false));
    }
  }

  void sendProgress(Watcher watcher, long revision) {
    watcher.sentRevision = revision;
    sink.send(new WatchResponse.Progress(watcher.id, revision));
  }

  void sendRequestedProgress(long dispatched) {
    if (progressRequested && unsynced.size() == 0 && dispatched >= progressRevision && isIdle()) {
      progressRequested = false;
      // A client resumes from this revision, so it must not precede any start revision.
      if (!watchers.isEmpty() && aheadCount == 0) {
        reportedRevision = dispatched;
        sink.send(new WatchResponse.Progress(NO_WATCH_ID, dispatched));
      }
    }
  }

  void forget(Watcher watcher) {
    watchers.remove(watcher.id);
    sizeBytes -= watcher.request.sizeBytes();
    if (current == watcher) {
      current = null;
      parts = null;
    }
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
    return request.watchId() != 0 && watchers.containsKey(request.watchId())
        ? "mvcc: duplicate watch ID provided on the WatchStream"
        : null;
  }

  private long freeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }
}
