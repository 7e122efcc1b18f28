package dev.balsa.internal.holds;

import dev.balsa.core.Check;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.InstanceState;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.responses.Response;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An instance's lease, from its grant until it is lost. Thread-safe. */
public final class GrantedLease {
  private static final String NOT_FOUND = "the lease was revoked or has expired";
  private static final int RENEWALS_PER_TTL = 3;

  /** How often an unacknowledged renewal is retried per TTL. */
  private static final int REPEATS_PER_TTL = 20;

  private final Requests requests;
  private final ApplicationThreads threads;
  private final long id;
  private final int restores;
  private final AtomicLong names = new AtomicLong();
  private final Signal lost = new Signal();
  private final Set<LeasedKey> keys = new LinkedHashSet<>();

  /** The keys held by the application, each with the thread that acquired it. */
  private final Map<LeasedKey, Thread> holders = new HashMap<>();

  /** Raised when a holder is removed or the lease is lost. */
  private final Signal released = new Signal();

  /** The number of registered entries that may be attached to this lease. Guarded by this. */
  private int entries;

  private @Nullable Runnable revocation;
  private volatile Renewal acknowledged;
  private volatile @Nullable String lossReason;

  public GrantedLease(Requests requests, long id, Renewal grant) {
    this.requests = requests;
    this.threads = requests.threads();
    this.id = id;
    this.restores = requests.backend().restores();
    this.acknowledged = grant;
  }

  public long id() {
    return id;
  }

  /** Returns a name that is unique across all instances and attempts, such as {@code LEASE.17}. */
  public String nextName() {
    return Long.toHexString(id) + "." + names.incrementAndGet();
  }

  /** Returns whether the lease is guaranteed to exist. Once false, it stays false. */
  public boolean isValid() {
    if (lossReason == null && !acknowledged.covers(threads.wallMillis(), threads.nanos())) {
      lose(
          "the lease was not renewed in time, because this process was paused or the cluster was unreachable");
    } else if (lossReason == null && restores != requests.backend().restores()) {
      // The backup may have keys that were deleted since, which this lease would keep forever.
      lose("the cluster was restored from a backup");
    }
    return lossReason == null;
  }

  public @Nullable String lossReason() {
    return lossReason;
  }

  /** Marks the lease and all its holds as lost. Never blocks. */
  void lose(String reason) {
    List<LeasedKey> ended;
    synchronized (this) {
      if (lossReason != null) {
        return;
      }
      lossReason = reason;
      ended = List.copyOf(keys);
    }
    released.raise();
    ended.forEach(key -> key.lose(reason));
    lost.raise();
  }

  /**
   * Waits for the response to a request that refers to this lease.
   *
   * @throws dev.balsa.exception.RequestFailedException if the request fails, or the lease no longer
   *     exists
   */
  public Response use(Supplier<Response> response) {
    try {
      return response.get();
    } catch (RejectedException rejected) {
      Failures.throwUnless(rejected, KvError.LEASE_NOT_FOUND);
      lose(NOT_FOUND);
      throw new RejectedException(
          RejectedException.Reason.UNAVAILABLE, NOT_FOUND + "; it is safe to retry");
    }
  }

  /** Keeps this lease from being revoked after a loss, until an entry has moved to the next one. */
  public synchronized void addEntry() {
    entries++;
  }

  /** Reverses {@link #addEntry}. Never blocks. */
  public synchronized void removeEntry() {
    Check.that(--entries >= 0, "an entry must leave a lease only once");
    revokeIfUnused();
  }

  /** Runs an action that must not block as soon as no registered entry needs this lease. */
  synchronized void revokeAfterEntries(Runnable action) {
    Check.that(lossReason != null, "a lease must be lost before it is revoked");
    revocation = action;
    revokeIfUnused();
  }

  private void revokeIfUnused() {
    if (entries == 0 && revocation != null) {
      revocation.run();
      revocation = null;
    }
  }

  synchronized void attach(LeasedKey key) {
    keys.add(key);
  }

  synchronized void detach(LeasedKey key) {
    keys.remove(key);
  }

  /** Records that the calling thread holds a key. Returns false if the instance is closing. */
  synchronized boolean addHolder(LeasedKey key) {
    if (isDraining()) {
      return false;
    }
    holders.put(key, Thread.currentThread());
    return true;
  }

  /** Transfers a key that is already held to the calling thread. */
  synchronized void replaceHolder(LeasedKey key) {
    holders.replace(key, Thread.currentThread());
  }

  void removeHolder(LeasedKey key) {
    synchronized (this) {
      holders.remove(key);
    }
    released.raise();
  }

  boolean isDraining() {
    return requests.state().isAtLeast(InstanceState.Phase.DRAINING);
  }

  /** Removes this instance's waiters from their queues, once it grants no more holds. */
  void abandonWaiters() {
    List<LeasedKey> waiters;
    synchronized (this) {
      waiters = keys.stream().filter(key -> !holders.containsKey(key)).toList();
    }
    waiters.forEach(LeasedKey::abandon);
  }

  /**
   * Returns whether the lease can be revoked safely. This is false after a loss, which removes the
   * holders although they may still be running.
   */
  synchronized boolean isUnused() {
    return lossReason == null && holders.isEmpty();
  }

  synchronized boolean isHeldByCurrentThread() {
    return holders.containsValue(Thread.currentThread());
  }

  /** Waits until all other threads have released their holds, or the lease is lost. */
  void awaitOtherHolders(Deadline deadline) {
    while (!deadline.hasExpired() && !NonBlocking.isActive() && hasOtherHolders()) {
      released.awaitUninterruptibly(deadline);
    }
  }

  private synchronized boolean hasOtherHolders() {
    return lossReason == null
        && !holders.values().stream().allMatch(Thread.currentThread()::equals);
  }

  /** Renews the lease until it is lost, and runs a task that does not block after each attempt. */
  void keepAlive(Runnable afterRenewal) throws InterruptedException {
    long ttlNanos = TimeUnit.SECONDS.toNanos(acknowledged.ttlSeconds());
    while (isValid()) {
      Renewal last = acknowledged;
      long nowNanos = threads.nanos();
      long ageNanos = nowNanos - last.sentNanos();
      long restNanos = ttlNanos / RENEWALS_PER_TTL - ageNanos;
      if (restNanos <= 0) {
        renew();
        afterRenewal.run();
        restNanos = Math.min(ttlNanos / REPEATS_PER_TTL, last.guaranteedNanos() - ageNanos);
      }
      lost.await(new Deadline(threads, nowNanos, restNanos));
    }
  }

  private void renew() {
    Renewal sent = Renewal.sentNow(threads, acknowledged.ttlSeconds());
    var _ =
        requests
            .backend()
            .renew(id)
            .thenAccept(ttlSeconds -> {
              if (ttlSeconds <= 0) {
                lose(NOT_FOUND);
              } else if (ttlSeconds >= sent.ttlSeconds() && isValid()) {
                // A proxy that cannot renew the lease reports its remaining time instead.
                extend(sent);
              }
            });
  }

  private synchronized void extend(Renewal renewal) {
    if (renewal.sentNanos() - acknowledged.sentNanos() > 0) {
      acknowledged = renewal;
    }
  }
}
