package dev.balsa.internal.remote;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.ErrorContext;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.RevisionParts;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.kv.watch.WatchRequest.Option;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a client, which share one stream and continue on a new one when it ends. Confined
 * to the event loop, except for the methods of {@link Watch}.
 */
final class RemoteWatches {
  private final FailoverConnection connection;
  private final EventLoop loop;
  private final Set<RemoteWatch> watches = new LinkedHashSet<>();
  private @Nullable SharedStream stream;
  private boolean isBackingOff;
  private int failures;

  /** A server that ignores the requested IDs counts from 0, and must not match one by chance. */
  private long lastWatchId = 1 << 20;

  /** A revision that the cluster is known to have reached. */
  private long reachedRevision;

  private final AtomicInteger restores = new AtomicInteger();
  private boolean isVerifying;
  private boolean isClosed;

  RemoteWatches(FailoverConnection connection, EventLoop loop) {
    this.connection = connection;
    this.loop = loop;
  }

  /** Starts a watch. Thread-safe. */
  Watch watch(KeyRange keys, long afterRevision, WatchListener listener) {
    RemoteWatch watch = new RemoteWatch(keys, afterRevision, listener);
    loop.execute(() -> {
      watches.add(watch);
      if (isClosed) {
        watch.fail(connection.closed());
      } else {
        watch.start();
      }
    });
    return watch;
  }

  /** Returns how often the history has been replaced. Thread-safe. */
  int restores() {
    return restores.get();
  }

  /** Restarts all watches at the current revision, because the history has been replaced. */
  void restored() {
    restores.incrementAndGet();
    reachedRevision = 0;
    watches.forEach(watch -> watch.hasGap = true);
    reopen();
  }

  private void reopen() {
    if (stream != null) {
      stream.sender.close();
      stream = null;
    }
    watches.forEach(RemoteWatch::detach);
    if (!isBackingOff && !isClosed) {
      isBackingOff = true;
      loop.backOff(
          failures++,
          () -> {
            isBackingOff = false;
            List.copyOf(watches).forEach(RemoteWatch::start);
          });
    }
  }

  /**
   * Finds out why a server is behind a revision that was already seen. Usually it lags, but a
   * restored etcd cluster can keep its ID and reuse revisions.
   */
  private void verifyRevision(KeyRange readable) {
    if (isVerifying) {
      return;
    }
    isVerifying = true;
    long expected = reachedRevision;
    RangeRequest read =
        RangeRequest.of(readable.from().isEmpty() ? KeyRange.NO_END : readable.from());
    loop.when(
        connection.retry(
            (transport, millis) -> transport.call(read.counting(), millis),
            connection.deadline(connection.timeoutMillis())),
        response -> {
          isVerifying = false;
          if (response.as(RangeResponse.class).revision() < expected) {
            restored();
          }
        },
        failure -> {
          isVerifying = false;
          if (!(failure instanceof KvException)) {
            reopen();
          }
        });
  }

  /** Fails all watches. */
  void close() {
    isClosed = true;
    reopen();
    List.copyOf(watches).forEach(watch -> watch.fail(connection.closed()));
  }

  private final class RemoteWatch implements Watch {
    private final KeyRange keys;
    private final WatchListener listener;

    /** The received part of the last revision in a message that the server has split. */
    private final RevisionParts fragments = new RevisionParts();

    /** The listener has received all changes up to this revision. */
    private long delivered;

    /** The ID of the server's watcher, or 0 if there is none. */
    private long watchId;

    private boolean hasGap;
    private boolean isPaused;
    private volatile boolean isCanceled;

    RemoteWatch(KeyRange keys, long afterRevision, WatchListener listener) {
      this.keys = keys;
      this.delivered = afterRevision;
      this.listener = listener;
    }

    void start() {
      if (watchId != 0 || isPaused || isCanceled || isBackingOff) {
        return;
      }
      SharedStream open = stream == null ? new SharedStream() : stream;
      stream = open;
      watchId = ++lastWatchId;
      // A watcher that starts at the compaction revision silently misses the deletions of that
      // revision (etcd issue 18089). Starting one early turns that case into a reported compaction.
      long first = hasGap ? 0 : Math.max(1, delivered);
      open.create(
          this,
          new WatchRequest(
              keys,
              first,
              watchId,
              Set.of(Option.PREV_KV, Option.PROGRESS_NOTIFY, Option.FRAGMENT)));
    }

    /** Cancels the server's watcher. Messages that are still on their way are dropped. */
    void detach() {
      if (stream != null && stream.byId.remove(watchId) != null) {
        stream.sender.cancel(watchId);
      }
      watchId = 0;
      fragments.take();
    }

    void receive(List<Change> part, boolean isFragment) {
      if (!fragments.add(part)) {
        detach();
        hasGap = true;
        start();
        return;
      }
      List<Change> changes = isFragment ? fragments.takeEarlierRevisions() : fragments.take();
      // A compaction can remove the previous value after the watcher has been accepted.
      long incomplete =
          changes.stream()
              .filter(RemoteWatches::lacksPrevious)
              .mapToLong(Change::revision)
              .max()
              .orElse(0);
      if (incomplete > delivered) {
        skipTo(incomplete);
      }
      List<Change> unseen = changes.stream().filter(each -> each.revision() > delivered).toList();
      if (!unseen.isEmpty() && !isCanceled) {
        delivered = unseen.getLast().revision();
        reachedRevision = Math.max(reachedRevision, delivered);
        isPaused = !listener.onChanges(unseen);
        if (isPaused) {
          detach();
        }
      }
    }

    void skipTo(long revision) {
      delivered = revision;
      hasGap = false;
      if (!isCanceled) {
        listener.onGap(revision);
      }
    }

    void fail(RuntimeException failure) {
      boolean wasCanceled = isCanceled;
      close();
      if (!wasCanceled) {
        listener.onFailure(failure);
      }
    }

    @Override
    public void resume() {
      loop.execute(() -> {
        isPaused = false;
        start();
      });
    }

    @Override
    public void close() {
      isCanceled = true;
      loop.execute(() -> {
        detach();
        watches.remove(this);
      });
    }
  }

  private static boolean lacksPrevious(Change change) {
    KeyValue after = change.after();
    return change.before() == null && (after == null || after.version() > 1);
  }

  /** One stream, whose messages are ignored once it has been replaced. */
  private final class SharedStream implements WatchReceiver {
    private final Map<Long, RemoteWatch> byId = new HashMap<>();
    private final Queue<Long> unanswered = new ArrayDeque<>();
    private final ClientTransport.WatchStream sender = connection.watch(this);
    private boolean isRevisionChecked;

    void create(RemoteWatch watch, WatchRequest request) {
      byId.put(request.watchId(), watch);
      unanswered.add(request.watchId());
      sender.create(request);
    }

    private void ifCurrent(Runnable task) {
      loop.execute(() -> {
        if (equals(stream)) {
          task.run();
        }
      });
    }

    private void with(long watchId, Consumer<RemoteWatch> action) {
      RemoteWatch watch = byId.get(watchId);
      if (watch != null) {
        action.accept(watch);
      }
    }

    @Override
    public void onCreated(long watchId, long revision) {
      ifCurrent(() -> {
        unanswered.remove();
        failures = 0;
        connection.watchCreated();
        with(
            watchId,
            watch -> {
              if (!isRevisionChecked && revision < reachedRevision) {
                verifyRevision(watch.keys);
              }
              isRevisionChecked = true;
              reachedRevision = Math.max(reachedRevision, revision);
              if (watch.hasGap) {
                watch.skipTo(revision);
              }
            });
      });
    }

    @Override
    public void onRejected(String reason) {
      ifCurrent(() -> with(unanswered.remove(), watch -> ended(watch, reason)));
    }

    @Override
    public void onChanges(long watchId, List<Change> changes, boolean fragment) {
      ifCurrent(() -> with(watchId, watch -> watch.receive(changes, fragment)));
    }

    @Override
    public void onProgress(long watchId, long revision) {
      ifCurrent(
          () -> with(watchId, watch -> watch.delivered = Math.max(watch.delivered, revision)));
    }

    @Override
    public void onCanceled(long watchId, long compactRevision, String reason) {
      ifCurrent(() ->
          with(
              watchId,
              watch -> {
                if (compactRevision == 0) {
                  ended(watch, reason);
                  return;
                }
                watch.detach();
                if (compactRevision > watch.delivered) {
                  watch.skipTo(compactRevision);
                }
                watch.start();
              }));
    }

    /** Handles a watcher that the server has ended. etcd's API gives the reason only as text. */
    private void ended(RemoteWatch watch, String reason) {
      if (reason.isEmpty()
          || reason.contains(KvError.INVALID_AUTH_TOKEN.text())
          || reason.contains(KvError.AUTH_OLD_REVISION.text())) {
        reopen();
        return;
      }
      boolean isDenied =
          reason.contains(KvError.PERMISSION_DENIED.text())
              || reason.contains(KvError.USER_EMPTY.text());
      watch.fail(
          new RejectedException(
              isDenied
                  ? RejectedException.Reason.PERMISSION_DENIED
                  : RejectedException.Reason.FAILED_PRECONDITION,
              "the server rejected the watch on " + watch.keys.from().utf8() + ": " + reason));
    }

    @Override
    public void onClosed(RuntimeException failure) {
      ifCurrent(() -> {
        reopen();
        connection.watchFailed(failure);
        // A failed login is repeated, because the client may be about to learn a new password.
        if (failure instanceof KvException rejected
            && rejected.error() != KvError.AUTH_FAILED
            && rejected.error() != KvError.INVALID_AUTH_TOKEN
            && rejected.error() != KvError.AUTH_OLD_REVISION) {
          List.copyOf(watches)
              .forEach(watch ->
                  watch.fail(Failures.convert(failure, ErrorContext.of(watch.keys.from()))));
        }
      });
    }
  }
}
