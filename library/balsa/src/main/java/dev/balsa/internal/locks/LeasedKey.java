package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.requests.KeyWatches;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.TransactionRequests;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Hold;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A key attached to the member's lease. It starts as a waiter and becomes a hold when it is
 * granted. Its create revision is the fencing token. Thread-safe.
 */
public sealed class LeasedKey implements Hold permits ReceivedElement {
  private static final System.Logger LOGGER = AsyncLogger.of(LeasedKey.class);
  private static final String DELETED = "its key was deleted";

  final Requests requests;
  private final GrantedLease lease;
  private final Bytes key;
  private final long token;
  private final Signal changed;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** Completes with the reason for the loss. Never completes if the key is closed first. */
  private final CompletableFuture<String> loss = new CompletableFuture<>();

  private volatile KeyWatches.@Nullable Watch watch;

  /**
   * Set while the key is being deleted along with other writes, so that this is not seen as a loss.
   */
  private volatile boolean isDeleting;

  LeasedKey(Requests requests, GrantedLease lease, Bytes key, long token, Signal changed) {
    this.requests = requests;
    this.lease = lease;
    this.key = key;
    this.token = token;
    this.changed = changed;
  }

  /**
   * Creates a key under a prefix. Makes at least one attempt and retries until the deadline; a
   * failed attempt leaves no key behind.
   *
   * @param changed raised when the key changes or is lost
   * @throws RequestFailedException if the cluster does not respond in time
   */
  public static LeasedKey create(
      RecipeContext context, Bytes prefix, String value, Deadline deadline, Signal changed)
      throws InterruptedException {
    return Retries.until(
        deadline,
        () -> {
          GrantedLease lease = context.lease().get();
          Bytes key = Bytes.utf8(prefix.utf8() + lease.nextName());
          long revision = put(context.requests(), lease, key, value);
          LeasedKey created = new LeasedKey(context.requests(), lease, key, revision, changed);
          created.watch();
          return created;
        });
  }

  private static long put(Requests requests, GrantedLease lease, Bytes key, String value) {
    PutRequest put = PutRequest.of(key, Bytes.utf8(value)).withLease(lease.id());
    try {
      return lease.write(put, PutResponse.class).revision();
    } catch (UnknownOutcomeException unknown) {
      // The session guarantees that the put is applied before this deletion or not at all.
      Retries.inBackground(
          requests.threads(),
          lease::isValid,
          requests.write(DeleteRangeRequest.of(key), DeleteRangeResponse.class)::await);
      throw unknown;
    }
  }

  /** Starts treating lease expiry or deletion of the key as a loss. */
  final void watch() {
    watch = requests.watches().watch(KeyRange.of(key, Bytes.EMPTY), this::check);
    lease.attach(this);
    check();
    if (!isHeld()) {
      unwatch();
    } else if (lease.isClosing()) {
      abandon();
    }
  }

  /**
   * Turns a waiter into a hold of the calling thread. Closing the member does not release it.
   *
   * @return false if the key is no longer held or the member is closing
   */
  final boolean grant() {
    if (lease.addHolder(this) && isHeld()) {
      return true;
    }
    abandon();
    lease.removeHolder(this);
    return false;
  }

  /** Makes the calling thread the holder, so that it does not wait for this key when closing. */
  public final void adopt() {
    lease.replaceHolder(this);
  }

  private void unwatch() {
    lease.detach(this);
    KeyWatches.Watch open = watch;
    if (open != null) {
      open.close();
    }
  }

  private void check() {
    if (!existsIn(requests.watches().view()) && !isDeleting) {
      lose(DELETED);
    }
    changed.raise();
  }

  final boolean existsIn(StoreView view) {
    KeyValue pair = view.get(key);
    return pair != null && pair.createRevision() == token;
  }

  final void lose(String reason) {
    if (!isClosed.get() && loss.complete(reason)) {
      unwatch();
      lease.removeHolder(this);
      changed.raise();
    }
  }

  public final Bytes key() {
    return key;
  }

  /** Returns the condition that this key exists and has not been recreated. */
  final Compare exists() {
    return Compare.of(key, Compare.Target.CREATE, Compare.Relation.EQUAL, token);
  }

  @Override
  public final long token() {
    return token;
  }

  @Override
  public final boolean isHeld() {
    if (!lease.isValid()) {
      lose(Objects.requireNonNull(lease.lossReason()));
    }
    return !loss.isDone() && !isClosed.get();
  }

  /**
   * Checks that the key is still held.
   *
   * @throws LockLostException if it is not
   */
  public final void requireHeld() {
    if (!isHeld()) {
      throw ended(loss.getNow("it was released by the application"));
    }
  }

  /**
   * Makes a transaction conditional on the existence of this key.
   *
   * @throws LockLostException if the key is no longer held
   */
  public final void requireIn(TransactionRequests transaction) {
    check();
    requireHeld();
    transaction.require(exists());
  }

  final LockLostException ended(String reason) {
    return new LockLostException(this + " is no longer valid: " + reason);
  }

  @Override
  public final Hold onLost(Runnable action) {
    whenLost(() ->
        requests
            .threads()
            .callbacks()
            .execute(() -> {
              try {
                action.run();
              } catch (Throwable thrown) {
                LOGGER.log(
                    System.Logger.Level.WARNING,
                    "onLost callback of " + this + " threw an exception",
                    thrown);
              }
            }));
    return this;
  }

  /**
   * Like {@link #onLost}, but runs the action on the thread that detects the loss. It must not
   * block.
   */
  public final void whenLost(Runnable action) {
    var unused = loss.thenRun(action);
  }

  /**
   * Runs a request that deletes the key on success, and then marks this hold as closed.
   *
   * @return whether the request succeeded
   */
  public final boolean closeBy(BooleanSupplier request) {
    isDeleting = true;
    try {
      boolean isDeleted = request.getAsBoolean();
      if (isDeleted) {
        isClosed.set(true);
        unwatch();
        lease.removeHolder(this);
      }
      return isDeleted;
    } finally {
      isDeleting = false;
      check();
    }
  }

  @Override
  public final void close() {
    if (!release()) {
      throw ended(loss.getNow(DELETED));
    }
  }

  /** Like {@link #close}, but returns false instead of throwing. */
  private boolean release() {
    boolean wasHeld = isHeld();
    if (isClosed.getAndSet(true)) {
      return true;
    }
    unwatch();
    try {
      return wasHeld && deletion().await().succeeded();
    } catch (RequestFailedException unanswered) {
      Retries.inBackground(requests.threads(), lease::isValid, deletion()::await);
      return true;
    } finally {
      // Must come last, or a closing member could revoke the lease before the deletion is applied.
      lease.removeHolder(this);
    }
  }

  /** Deletes the key in the background, unless it is already closed or lost. */
  public final void abandon() {
    if (isHeld() && !isClosed.getAndSet(true)) {
      unwatch();
      // Send from this thread, so that its next attempt is ordered after the deletion.
      var unused =
          deletion()
              .send()
              .whenComplete((response, failure) -> {
                if (failure != null) {
                  Retries.inBackground(requests.threads(), lease::isValid, deletion()::await);
                }
              });
      lease.removeHolder(this);
      changed.raise();
    }
  }

  final PendingResult<?, TxnResponse> deletion() {
    return requests.write(
        new TxnRequest(List.of(exists()), List.of(DeleteRangeRequest.of(key)), List.of()),
        TxnResponse.class);
  }

  @Override
  public final String toString() {
    return "the hold " + key.utf8() + " with token " + token;
  }
}
