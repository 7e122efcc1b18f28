package dev.balsa.internal.threads;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks for one kind of event, in order of registration. A callback leaves the list when it
 * ends. Thread-safe.
 *
 * @param <L> the type of the listeners
 */
public final class CallbackList<L> {
  private final ApplicationThreads threads;
  private final List<Callback<L>> callbacks = new CopyOnWriteArrayList<>();
  private volatile boolean hasEnded;

  public CallbackList(ApplicationThreads threads) {
    this.threads = threads;
  }

  /** Registers a listener. If this list has ended, so has the returned callback. */
  public Callback<L> add(L listener) {
    Callback<L> callback = new Callback<>(threads, listener);
    callbacks.add(callback);
    callback.whenEnded(() -> callbacks.remove(callback));
    if (hasEnded) {
      callback.end(null);
    }
    return callback;
  }

  public boolean isEmpty() {
    return callbacks.isEmpty();
  }

  /** Returns the current callbacks. */
  public List<Callback<L>> all() {
    return List.copyOf(callbacks);
  }

  /** Removes the current callbacks without ending them. No two calls return the same one. */
  public List<Callback<L>> drain() {
    return all().stream().filter(callbacks::remove).toList();
  }

  /** {@linkplain Callback#end Ends} all current and future callbacks. */
  public void end(@Nullable Exception cause) {
    hasEnded = true;
    callbacks.forEach(callback -> callback.end(cause));
  }
}
