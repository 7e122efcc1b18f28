package dev.balsa.internal.requests;

import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest failed request of each thread that has locked a lock of an instance. An {@code unlock}
 * in a finally block needs it, because its own exception replaces that one. Thread-safe.
 */
public final class LastFailures {
  private record Holder(int locks, @Nullable Throwable failure) {}

  /** The keys are weak, because a thread that has lost a lock need not unlock it. */
  private final Map<Thread, Holder> holders = new WeakHashMap<>();

  /** Starts recording the failures of the calling thread. */
  public synchronized void onLocked() {
    holders.merge(
        Thread.currentThread(), new Holder(1, null), (old, one) -> new Holder(old.locks + 1, null));
  }

  /** Reverses {@link #onLocked}. */
  public synchronized void onUnlocked() {
    holders.computeIfPresent(
        Thread.currentThread(),
        (same, old) -> old.locks == 1 ? null : new Holder(old.locks - 1, old.failure));
  }

  /** Records and returns the failure of a request that a thread has made. */
  public synchronized <E extends Throwable> E record(Thread caller, E failure) {
    holders.computeIfPresent(caller, (same, old) -> new Holder(old.locks, failure));
    return failure;
  }

  /** Returns the latest failure of the calling thread since it last locked, or null. */
  public synchronized @Nullable Throwable current() {
    Holder holder = holders.get(Thread.currentThread());
    return holder == null ? null : holder.failure;
  }
}
