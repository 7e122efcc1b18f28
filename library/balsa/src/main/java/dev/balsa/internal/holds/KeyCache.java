package dev.balsa.internal.holds;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of a recipe's keys, which one read and one watch keep up to date for all waiters and
 * holders of an instance. Subclasses maintain their state change by change and wake only the
 * waiters that can proceed, so the work per change does not depend on the number of waiters.
 *
 * <p>Thread-safe. The backend may hold its own lock while it calls the listener, so this class
 * never opens or closes a watch, or reports a loss, while holding its monitor.
 *
 * <p>For the entries that an instance has registered in a map, the watch only marks the keys that
 * may need a write. Each write is conditional on the state of the store, so it can be repeated
 * after any failure. A key that nobody keeps alive is deleted before it is created again, so no
 * earlier owner's hold outlasts it. A {@code follow} subscription has a separate copy, which starts
 * with a linearizable read, and collects whole revisions until its listener is ready for them.
 */
public class KeyCache implements AutoCloseable {
  /** How long a hold that did not wait goes without a watch. Most holds end sooner. */
  private static final Duration WATCH_DELAY = Duration.ofMillis(100);

  /** How long a copy is kept at least if a key had to wait, because the next one probably will. */
  private static final Duration CONTENDED_LIFETIME = Duration.ofSeconds(2);

  /** What the first read says about the need for a watch. */
  protected enum Contention {
    NONE,
    WAITERS,
    UNKNOWN
  }

  private enum State {
    EMPTY,
    LOADING,
    FOLLOWING,
    CLOSED
  }

  public final RecipeContext context;
  private final RangeRequest range;
  private final Map<Bytes, KeyValue> pairs = new HashMap<>();
  private final Map<Bytes, LeasedKey> ownKeys = new LinkedHashMap<>();
  private final Set<Signal> observers = new LinkedHashSet<>();
  private State state = State.EMPTY;
  private @Nullable Updater updater;
  private boolean isFirstReadClaimed;
  private long revision;
  private long sizeBytes;
  private int users = 1;
  private volatile @Nullable RuntimeException failure;

  /** Creates a cache with one user, without sending a request. */
  public KeyCache(RecipeContext context, RangeRequest range) {
    this.context = context;
    this.range = range;
  }

  /** Parses a stored number. A value written by hand must not make a watch listener throw. */
  public static long number(String text, long fallback) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException invalid) {
      return fallback;
    }
  }

  /** Discards the subclass's state before a reload. Called with the monitor held. */
  protected void onReset() {}

  /** Applies a put, or a deletion if the pair is null. Called with the monitor held. */
  protected void onChange(Bytes key, @Nullable KeyValue pair) {}

  /** Called with the monitor held after the changes of one or more whole revisions. */
  protected void onRevision() {}

  /** Called without the monitor when the copy can no longer be kept, before its keys are lost. */
  protected void onFailure(RuntimeException cause) {}

  /** Called before the instance gives up its lease, which briefly waits for the result. */
  protected CompletableFuture<?> onInstanceClosing() {
    return CompletableFuture.completedFuture(true);
  }

  /** Returns whether the copy needs the pair of a key. Called with the monitor held. */
  protected boolean keeps(Bytes key) {
    return true;
  }

  /** Returns whether a key in the copy has to wait. Called with the monitor held. */
  protected Contention contention() {
    return Contention.UNKNOWN;
  }

  /** Sends the transaction that creates a key of this instance. */
  protected CompletableFuture<Response> create(TxnRequest creation, Deadline deadline) {
    return context.requests().backend().write(creation);
  }

  /** Sends the transaction that deletes the key of a hold, which has been detached. */
  protected CompletableFuture<Response> release(TxnRequest deletion) {
    return context.requests().backend().write(deletion);
  }

  final synchronized boolean hasOneUser() {
    return users == 1;
  }

  final synchronized boolean hasOwnKeys() {
    return !ownKeys.isEmpty();
  }

  /** Returns the pairs of the copy. The caller must hold the monitor, and not change them. */
  public final Map<Bytes, KeyValue> pairs() {
    return pairs;
  }

  public final synchronized long sizeBytes() {
    return sizeBytes;
  }

  public final RangeRequest range() {
    return range;
  }

  /** Returns the revision of the copy, or 0 if it has not been loaded. */
  public final synchronized long revision() {
    return revision;
  }

  public final synchronized @Nullable KeyValue get(Bytes key) {
    return pairs.get(key);
  }

  /** Returns true to the one caller that should read the range along with its own request. */
  final synchronized boolean claimFirstRead() {
    boolean isFirst = state == State.EMPTY && !isFirstReadClaimed;
    isFirstReadClaimed = true;
    return isFirst;
  }

  public final synchronized boolean isLoaded() {
    return state == State.FOLLOWING;
  }

  /** Starts from a read of the range, unless already started. A truncated read is repeated. */
  public final void offer(long readRevision, RangeResponse read) {
    if (read.more()) {
      load();
    } else {
      follow(State.EMPTY, readRevision, read.kvs());
    }
  }

  /** Reads the range in the background, unless already started. */
  public final void load() {
    synchronized (this) {
      if (state != State.EMPTY) {
        return;
      }
      state = State.LOADING;
    }
    readInBackground();
  }

  private void readInBackground() {
    Retries.inBackground(
        context.requests(),
        this::isLoading,
        () -> {
          try {
            reload();
          } catch (RuntimeException cause) {
            if (!Retries.isPermanent(cause) || Retries.needsOperator(cause)) {
              throw cause;
            }
            fail(cause);
          }
        });
  }

  private void reload() {
    List<LeasedKey> older;
    synchronized (this) {
      older = List.copyOf(ownKeys.values());
    }
    RangeResponse read = context.read(ReadMode.LINEARIZABLE, range);
    // Only a cluster that was restored from a backup can be behind a key that already existed.
    older.stream().filter(own -> own.token() > read.revision()).forEach(LeasedKey::onDeleted);
    follow(State.LOADING, read.revision(), read.kvs());
  }

  private synchronized boolean isLoading() {
    return state == State.LOADING;
  }

  private void follow(State expected, long readRevision, List<KeyValue> read) {
    Updater next = new Updater(readRevision);
    List<LeasedKey> deleted;
    boolean isDelayed;
    synchronized (this) {
      if (state != expected) {
        return;
      }
      state = State.FOLLOWING;
      updater = next;
      revision = readRevision;
      pairs.clear();
      sizeBytes = 0;
      onReset();
      read.stream()
          .sorted(Comparator.comparingLong(KeyValue::createRevision))
          .forEachOrdered(pair -> apply(pair.key(), pair));
      onRevision();
      wakeAll();
      deleted = ownKeys.values().stream().filter(this::isDeleted).toList();
      Contention contention = expected == State.EMPTY ? contention() : Contention.UNKNOWN;
      isDelayed = contention == Contention.NONE;
      if (contention == Contention.WAITERS && retain()) {
        context.threads().schedule(CONTENDED_LIFETIME, this::close);
      }
    }
    if (isDelayed) {
      context.threads().schedule(WATCH_DELAY, this::startWatch);
    } else {
      next.start();
    }
    deleted.forEach(LeasedKey::onDeleted);
  }

  /** Starts a delayed watch. It begins at the revision of the read, so it misses no change. */
  final void startWatch() {
    Updater current;
    synchronized (this) {
      current = updater;
    }
    if (current != null) {
      current.start();
    }
  }

  private void apply(Bytes key, @Nullable KeyValue pair) {
    KeyValue old = pairs.remove(key);
    sizeBytes -= old == null ? 0 : old.sizeBytes();
    if (pair != null && keeps(key)) {
      pairs.put(key, pair);
      sizeBytes += pair.sizeBytes();
    }
    onChange(key, pair);
  }

  private boolean isDeleted(LeasedKey own) {
    KeyValue pair = pairs.get(own.key());
    return revision >= own.token()
        && (pair == null || pair.createRevision() != own.createRevision());
  }

  /** Starts reporting changes of a key to it. The key is a user until it is detached. */
  final void attach(LeasedKey own) {
    boolean isDeleted;
    synchronized (this) {
      users++;
      ownKeys.put(own.key(), own);
      isDeleted = isDeleted(own);
    }
    RuntimeException failed = failure;
    if (failed != null) {
      own.revoke(String.valueOf(failed.getMessage()));
    } else if (isDeleted) {
      own.onDeleted();
    }
  }

  /** Reverses {@link #attach}. Idempotent. */
  final void detach(LeasedKey own) {
    boolean wasAttached;
    synchronized (this) {
      wasAttached = ownKeys.remove(own.key(), own);
    }
    if (wasAttached) {
      close();
    }
  }

  public final synchronized void addObserver(Signal observer) {
    observers.add(observer);
  }

  public final synchronized void removeObserver(Signal observer) {
    observers.remove(observer);
  }

  /** Wakes the thread that waits for a key, if the key belongs to this instance. */
  public final synchronized void wake(Bytes key) {
    LeasedKey own = ownKeys.get(key);
    if (own != null) {
      own.wake();
    }
  }

  public final synchronized void wakeObservers() {
    observers.forEach(Signal::raise);
  }

  public final synchronized void wakeAll() {
    ownKeys.values().forEach(LeasedKey::wake);
    wakeObservers();
  }

  /** Throws the failure that ended the watch, if there is one. */
  public final void throwIfFailed() {
    RuntimeException failed = failure;
    if (failed != null) {
      throw Failures.convert(failed);
    }
  }

  public final void fail(RuntimeException cause) {
    failure = cause;
    onFailure(cause);
    List<LeasedKey> ended;
    synchronized (this) {
      ended = List.copyOf(ownKeys.values());
      wakeObservers();
    }
    ended.forEach(own -> own.revoke(String.valueOf(cause.getMessage())));
  }

  /** Adds a user, unless the cache has been closed or has failed. */
  public final synchronized boolean retain() {
    if (state == State.CLOSED || failure != null) {
      return false;
    }
    users++;
    return true;
  }

  /** Removes a user. The last one ends the watch. */
  @Override
  public final void close() {
    Updater last;
    synchronized (this) {
      Check.that(users > 0, "each user must close a cache only once");
      if (--users > 0) {
        return;
      }
      state = State.CLOSED;
      last = updater;
      updater = null;
    }
    context.forget(this);
    if (last != null) {
      last.stop();
    }
  }

  /** One watch, from a read until a gap. */
  private final class Updater implements WatchListener {
    private final long afterRevision;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private volatile @Nullable Watch watch;

    Updater(long afterRevision) {
      this.afterRevision = afterRevision;
    }

    void start() {
      if (isStarted.getAndSet(true)) {
        return;
      }
      watch = context.requests().backend().watch(range.keys(), afterRevision, this);
      if (!isCurrent()) {
        stop();
      }
    }

    void stop() {
      Watch open = watch;
      if (open != null) {
        open.close();
      }
    }

    private boolean isCurrent() {
      synchronized (KeyCache.this) {
        return Objects.equals(updater, this);
      }
    }

    @Override
    public boolean onChanges(List<Change> changes) {
      List<LeasedKey> deleted = new ArrayList<>();
      synchronized (KeyCache.this) {
        if (!isCurrent()) {
          return true;
        }
        for (Change change : changes) {
          Check.that(change.revision() >= revision, "a copy must get the changes in their order");
          revision = change.revision();
          apply(change.key(), change.after());
          LeasedKey own = ownKeys.get(change.key());
          if (own != null) {
            own.wake();
            if (isDeleted(own)) {
              deleted.add(own);
            }
          }
        }
        onRevision();
      }
      deleted.forEach(LeasedKey::onDeleted);
      return true;
    }

    @Override
    public void onGap(long skippedRevision) {
      synchronized (KeyCache.this) {
        if (!isCurrent()) {
          return;
        }
        updater = null;
        state = State.LOADING;
      }
      stop();
      readInBackground();
    }

    @Override
    public void onFailure(RuntimeException cause) {
      if (isCurrent()) {
        fail(cause);
      }
    }
  }
}
