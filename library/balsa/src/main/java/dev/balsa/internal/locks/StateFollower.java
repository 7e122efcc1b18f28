package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.Callback;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.internal.threads.Signal;
import dev.balsa.internal.threads.Uninterruptibly;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Subscription;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes the latest state of a range to a listener. It decodes only the pairs that have changed,
 * and uses a thread only while the listener is behind. Thread-safe.
 *
 * @param <E> the type of a decoded pair
 * @param <S> the type of the state
 */
public final class StateFollower<E, S> implements Subscription {
  private static final System.Logger LOGGER = AsyncLogger.of(Subscription.class);

  /** How long closing waits for a running listener. */
  static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  private static final long RETRY_MILLIS_MIN = 100;
  private static final long RETRY_MILLIS_MAX = 10_000;

  /** Builds a state from decoded pairs. It must not keep the collection. */
  @FunctionalInterface
  public interface States<E, S> {
    /**
     * Returns the state, or null to leave the listener with the previous one.
     *
     * @param elements the pairs in key order, with null for each that could not be decoded
     */
    @Nullable S of(Collection<@Nullable E> elements);
  }

  private final RecipeContext context;
  private final Changes changes;
  private final Function<KeyValue, E> decoder;
  private final States<E, S> states;
  private final Callback<Consumer<S>> callback;
  private final Signal changed = new Signal();

  /** Confined to the one task that runs at a time. */
  private final NavigableMap<Bytes, @Nullable E> elements = new TreeMap<>();

  /** Completes when the latest task has ended. */
  private volatile CompletableFuture<Boolean> idle = CompletableFuture.completedFuture(true);

  private volatile @Nullable Thread listenerThread;

  private StateFollower(
      RecipeContext context,
      RangeRequest range,
      Function<KeyValue, E> decoder,
      States<E, S> states,
      Consumer<S> listener) {
    this.context = context;
    this.changes = new Changes(context, range);
    this.decoder = decoder;
    this.states = states;
    this.callback = new Callback<>(context.threads(), listener);
  }

  /** Starts following a range, without waiting for the cluster. */
  public static <E, S> Subscription start(
      RecipeContext context,
      RangeRequest range,
      Function<KeyValue, E> decoder,
      States<E, S> states,
      Consumer<S> listener) {
    RetriedCode.check();
    context.lease().requireOpen();
    var follower = new StateFollower<>(context, range, decoder, states, listener);
    context.followers().add(follower);
    follower.callback.whenEnded(() -> {
      context.followers().remove(follower);
      follower.changes.close();
      follower.changed.raise();
    });
    // A mirror of its own starts with a read, so it has every write that was acknowledged so far.
    follower.changes.load();
    return follower;
  }

  private void run() {
    long retryMillis = 0;
    while (changes.proceed(retryMillis > 0)) {
      try {
        deliver();
        retryMillis = 0;
      } catch (Throwable thrown) {
        retryMillis = Math.clamp(2 * retryMillis, RETRY_MILLIS_MIN, RETRY_MILLIS_MAX);
        LOGGER.log(
            System.Logger.Level.WARNING,
            "the listener of " + this + " threw an exception; calling it again",
            thrown);
        pause(Deadline.after(context.threads(), Duration.ofMillis(retryMillis)));
      }
    }
  }

  private void pause(Deadline deadline) {
    while (!deadline.hasExpired() && !callback.hasEnded() && !changes.hasNews()) {
      try {
        changed.await(deadline);
      } catch (InterruptedException meantForListener) {
        return;
      }
    }
  }

  private void deliver() {
    listenerThread = Thread.currentThread();
    try {
      changes.take(elements::clear).forEach(this::apply);
      S state = states.of(elements.values());
      if (state != null) {
        callback.invoke(listener -> listener.accept(state));
      }
    } finally {
      listenerThread = null;
      // An interrupt that the listener has left must not reach its next call.
      Thread.interrupted();
    }
  }

  private void apply(Bytes key, @Nullable KeyValue pair) {
    if (pair == null) {
      elements.remove(key);
      return;
    }
    E element = null;
    try {
      element = decoder.apply(pair);
    } catch (Throwable unreadable) {
      LOGGER.log(
          System.Logger.Level.ERROR,
          "the listener of %s does not get %s, which cannot be decoded: %s"
              .formatted(this, key.utf8(), unreadable.getMessage()));
    }
    // The key is copied, because it shares its array with the value.
    elements.put(pair.copyOfKey(), element);
  }

  @Override
  public CompletableFuture<@Nullable Void> terminated() {
    return callback.terminated();
  }

  /** Prevents further calls of the listener. Never blocks. */
  void end() {
    callback.end(null);
  }

  /** Waits until a running listener returns, unless it is the caller. */
  void awaitListener(Deadline deadline) {
    if (!Thread.currentThread().equals(listenerThread)) {
      Uninterruptibly.await(() -> context.threads().await(idle, deadline.remainingNanos()));
    }
  }

  @Override
  public void close() {
    end();
    awaitListener(Deadline.after(context.threads(), CLOSE_WAIT));
  }

  @Override
  public String toString() {
    return RecipeContext.name(changes.range().key());
  }

  /** Collects the changes that the listener has not seen, always as whole revisions. */
  private final class Changes extends KeyMirror {
    private Map<Bytes, @Nullable KeyValue> unseen = new HashMap<>();

    /** Whether the next state is built from all pairs, in which case no changes are collected. */
    private boolean isReset;

    private boolean isTooLarge;

    Changes(RecipeContext context, RangeRequest range) {
      super(context, range);
    }

    @Override
    void onReset() {
      isReset = true;
      unseen = new HashMap<>();
    }

    @Override
    void onChange(Bytes key, @Nullable KeyValue pair) {
      if (!isReset) {
        unseen.put(key, pair);
        // Deleted keys would pile up behind a listener that is blocked.
        if (unseen.size() > pairs().size()) {
          onReset();
        }
      }
    }

    @Override
    void onRevision() {
      changed.raise();
      if (!isTooLarge && sizeBytes() > Backend.READ_BYTES_MAX) {
        isTooLarge = true;
        String message =
            "%s exceeds %d MiB, which is too large to follow; use listen()"
                .formatted(StateFollower.this, Backend.READ_BYTES_MAX >> 20);
        context
            .threads()
            .completions()
            .execute(
                () -> fail(new RejectedException(RejectedException.Reason.TOO_LARGE, message)));
      } else if (idle.isDone()) {
        idle = new CompletableFuture<>();
        context.threads().completions().execute(StateFollower.this::run);
      }
    }

    @Override
    void onFailure(RuntimeException failure) {
      RuntimeException cause = Failures.convert(failure);
      if (!callback.hasEnded() && !Failures.isClosed(cause)) {
        LOGGER.log(
            System.Logger.Level.ERROR,
            "no longer following " + StateFollower.this + ": " + cause.getMessage());
      }
      callback.end(cause);
    }

    synchronized boolean hasNews() {
      return isReset || !unseen.isEmpty();
    }

    /** Returns whether the task has another state to deliver. If not, it has to end. */
    synchronized boolean proceed(boolean isRetry) {
      boolean proceeds = !callback.hasEnded() && !isTooLarge && (isRetry || hasNews());
      if (!proceeds) {
        idle.complete(true);
      }
      return proceeds;
    }

    /** Returns the changes since the last call. If they are all pairs, it first runs the action. */
    synchronized Map<Bytes, @Nullable KeyValue> take(Runnable onAllPairs) {
      Map<Bytes, @Nullable KeyValue> taken = unseen;
      if (isReset) {
        onAllPairs.run();
        taken.putAll(pairs());
      }
      isReset = false;
      unseen = new HashMap<>();
      return taken;
    }
  }
}
