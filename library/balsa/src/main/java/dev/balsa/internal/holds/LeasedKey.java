package dev.balsa.internal.holds;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.requests.TransactionRequests;
import dev.balsa.internal.threads.AsyncCall;
import dev.balsa.internal.threads.Callback;
import dev.balsa.internal.threads.CallbackList;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.Subscription;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A key attached to the instance's lease. It starts as a waiter and becomes a hold when it is
 * granted. The revision at which it was attached is the fencing token. Thread-safe.
 */
public class LeasedKey implements Hold {
  private static final System.Logger LOGGER = AsyncLogger.of(LeasedKey.class);
  private static final String DELETED = "its key was deleted";

  public final RecipeContext context;
  private final KeyCache cache;
  private final GrantedLease lease;
  private final Bytes key;
  private final long token;
  private final Signal changed;
  public final CallbackList<Runnable> lossActions;

  /** The loss actions that have not been given a thread. */
  private final CallbackList<Runnable> waitingActions;

  /** Completes after the loss. Never completes if the key is closed first. */
  private final CompletableFuture<Boolean> loss = new CompletableFuture<>();

  /** Completes when the application calls {@link #close}. */
  private final CompletableFuture<Boolean> closing = new CompletableFuture<>();

  /** Guards the changes of the next two fields. The application may use this object's monitor. */
  private final Object lock = new Object();

  private volatile KeyState state = KeyState.CREATING;

  /** Null unless the key has been lost. */
  private volatile @Nullable String lossReason;

  private volatile boolean isDeleted;

  /**
   * Set while the key is being deleted along with other writes, so that this is not seen as a loss.
   */
  private volatile boolean isDeleting;

  /** Whether a transaction has failed because this hold had ended. */
  public volatile boolean hasFailedTransaction;

  public LeasedKey(KeyCache cache, GrantedLease lease, Bytes key, long token, Signal changed) {
    this.context = cache.context;
    this.cache = cache;
    this.lease = lease;
    this.key = key;
    this.token = token;
    this.changed = changed;
    this.lossActions = new CallbackList<>(context.lossActions());
    this.waitingActions = new CallbackList<>(lossActions);
  }

  /** Enters a state, unless the key is closed or lost. Returns whether it has. */
  private boolean enterIfOpen(KeyState next) {
    synchronized (lock) {
      boolean isOpen = state.isOpen();
      state = isOpen ? state.to(next) : state;
      return isOpen;
    }
  }

  /** Closes the key even if it is lost. Returns false if it was already closed. */
  private boolean enterClosed() {
    synchronized (lock) {
      boolean isFirst = state != KeyState.CLOSED;
      state = isFirst ? state.to(KeyState.CLOSED) : state;
      return isFirst;
    }
  }

  /** Starts treating lease expiry or deletion of the key as a loss. */
  public final void watch() {
    enterIfOpen(KeyState.WAITING);
    AsyncCall.onCreated(this);
    lease.attach(this);
    cache.attach(this);
    if (!isOpen()) {
      unwatch();
    } else if (lease.isDraining()) {
      abandon();
    }
  }

  /**
   * Turns a waiter into a hold of the calling thread. Closing the instance does not release it.
   *
   * @return false if the key is no longer held or the instance is closing
   */
  public final boolean grant() {
    if (lease.addHolder(this) && admit()) {
      return true;
    }
    abandon();
    lease.removeHolder(this);
    return false;
  }

  /** Like {@link #grant}, for a hold that closing the instance ends without waiting for it. */
  public final boolean admit() {
    return isOpen() && enterIfOpen(KeyState.HELD);
  }

  /** Makes the calling thread the holder, so that it does not wait for this key when closing. */
  public final void adopt() {
    lease.replaceHolder(this);
  }

  private void unwatch() {
    settleLossActions();
    lease.detach(this);
    cache.detach(this);
  }

  /** Makes the waiting thread check its condition again. */
  public final void wake() {
    changed.raise();
  }

  /** Reports that the key no longer exists. */
  public final void onDeleted() {
    isDeleted = true;
    loseIfDeleted();
  }

  private void loseIfDeleted() {
    if (isDeleted && !isDeleting) {
      lose(DELETED);
    }
  }

  public final void lose(String reason) {
    synchronized (lock) {
      if (!state.isOpen()) {
        return;
      }
      lossReason = reason;
      state = state.to(KeyState.LOST);
    }
    loss.complete(true);
    unwatch();
    lease.removeHolder(this);
    changed.raise();
  }

  /** Reports a loss while the key still exists, and deletes it, because its lease is renewed. */
  final void revoke(String reason) {
    if (isOpen()) {
      LOGGER.log(System.Logger.Level.WARNING, "releasing " + this + ": " + reason);
      lose(reason);
      Retries.inBackground(context.requests(), lease::isValid, deletion()::await);
    }
  }

  /** Runs an action on the thread of {@link #close}, before it deletes the key. */
  public final void whenClosed(Runnable action) {
    var _ = closing.thenRun(action);
  }

  public final Bytes key() {
    return key;
  }

  /** Returns the create revision of the key. */
  protected long createRevision() {
    return token;
  }

  /** Returns the condition that this key exists and has not been recreated. */
  public final Compare exists() {
    return Compare.of(key, Compare.Target.CREATE, Compare.Relation.EQUAL, createRevision());
  }

  /** Returns the conditions that the key still belongs to this hold. */
  protected List<Compare> conditions() {
    return List.of(exists());
  }

  @Override
  public final long token() {
    return token;
  }

  @Override
  public final boolean isHeld() {
    return context.report(isValid());
  }

  /** Like {@link #isHeld}, for the library's own decisions. */
  public final boolean isValid() {
    return isOpen() && state != KeyState.RELEASING;
  }

  /** Returns whether the key has been neither closed nor lost. */
  public final boolean isOpen() {
    if (!lease.isValid()) {
      lose(Objects.requireNonNull(lease.lossReason()));
    }
    return state.isOpen();
  }

  /**
   * Checks that the key is still held.
   *
   * @throws HoldEndedException if it is not
   */
  public final void requireHeld() {
    if (!isOpen()) {
      throw ended(Objects.requireNonNullElse(lossReason, "it was released by the application"));
    }
  }

  /**
   * Makes a transaction conditional on the existence of this key.
   *
   * @throws HoldEndedException if the key is no longer held
   */
  public final void requireIn(TransactionRequests transaction) {
    requireHeld();
    conditions().forEach(transaction::require);
  }

  public final HoldEndedException ended(String reason) {
    return new HoldEndedException(this + " is no longer valid: " + reason);
  }

  @Override
  public final Subscription onLost(Runnable action) {
    RetriedCode.check();
    Subscription subscription = waitingActions.add(Objects.requireNonNull(action, "action"));
    settleLossActions();
    return subscription;
  }

  /** Starts the waiting actions if the key is lost, and discards them if it was closed first. */
  private void settleLossActions() {
    if (state.isOpen()) {
      return;
    }
    if (lossReason != null) {
      for (var action : waitingActions.drain()) {
        context.threads().callbacks().execute(() -> runLossAction(action));
      }
    } else {
      lossActions.end(null);
    }
  }

  private void runLossAction(Callback<? extends Runnable> action) {
    try {
      action.invoke(Runnable::run);
    } catch (Throwable thrown) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "onLost callback of " + this + " threw an exception",
          thrown);
      action.end(thrown);
    }
    action.end(null);
  }

  /**
   * Like {@link #onLost}, but runs the action on the thread that detects the loss. It must not
   * block.
   */
  public final void whenLost(Runnable action) {
    var _ = loss.thenRun(action);
  }

  /**
   * Makes {@link #isHeld} false. Must precede a request that admits another holder, who may start
   * long before the response arrives.
   */
  public final void beginRelease() {
    enterIfOpen(KeyState.RELEASING);
  }

  /**
   * Runs a request that deletes the key on success, and then marks this hold as closed.
   *
   * @return whether the request succeeded
   */
  public final boolean closeBy(BooleanSupplier request) {
    isDeleting = true;
    try {
      boolean succeeded = request.getAsBoolean();
      if (succeeded) {
        enterClosed();
        unwatch();
        lease.removeHolder(this);
      }
      return succeeded;
    } finally {
      isDeleting = false;
      loseIfDeleted();
    }
  }

  @Override
  public void close() {
    RetriedCode.check();
    // A later failure would leave a key that is neither held nor deleted.
    NonBlocking.check();
    endBy(() -> {
      if (!release()) {
        throw ended(Objects.requireNonNullElse(lossReason, DELETED));
      }
    });
  }

  /**
   * Runs a call with which the application ends this hold. If the hold is over afterward, even
   * because it was lost, its loss actions end too, and a running one is awaited.
   */
  public final void endBy(Runnable call) {
    try {
      call.run();
    } finally {
      closeActionsIfEnded();
    }
  }

  /** Ends the loss actions and waits for a running one, unless the key is still held. */
  public final void closeActionsIfEnded() {
    if (!isOpen()) {
      lossActions.close();
    }
  }

  /** Like {@link #close}, but returns false instead of throwing. */
  private boolean release() {
    boolean wasHeld = isOpen();
    if (!enterClosed()) {
      return true;
    }
    unwatch();
    closing.complete(true);
    try {
      TxnRequest deletion = deletionRequest();
      var response = context.requests().result(() -> cache.release(deletion)).about(deletion);
      return wasHeld && response.awaitUninterruptibly().as(TxnResponse.class).succeeded();
    } catch (RequestFailedException unanswered) {
      Retries.inBackground(context.requests(), lease::isValid, deletion()::await);
      return true;
    } finally {
      // Must come last, or a closing instance could revoke the lease before the deletion is
      // applied.
      lease.removeHolder(this);
    }
  }

  /** Deletes the key in the background, unless it is already closed or lost. */
  public final void abandon() {
    if (isOpen() && enterIfOpen(KeyState.CLOSED)) {
      unwatch();
      // Send from this thread, so that its next attempt is ordered after the deletion.
      var _ =
          deletion()
              .send()
              .whenComplete((response, failure) -> {
                if (failure != null) {
                  Retries.inBackground(context.requests(), lease::isValid, deletion()::await);
                }
              });
      lease.removeHolder(this);
      changed.raise();
    }
  }

  /**
   * Replaces the value, and retries in the background if the cluster does not respond.
   *
   * @throws HoldEndedException if the key is no longer held
   */
  public final void rewrite(String value) {
    requireHeld();
    var put = ifExists(PutRequest.of(key, Bytes.utf8(value)).withLease(lease.id()));
    try {
      if (!put.awaitUninterruptibly().succeeded()) {
        onDeleted();
      }
    } catch (RequestFailedException unanswered) {
      Retries.inBackground(context.requests(), this::isOpen, put::await);
    }
    requireHeld();
  }

  private PendingResult<?, TxnResponse> deletion() {
    return context.write(deletionRequest(), TxnResponse.class);
  }

  private TxnRequest deletionRequest() {
    Check.that(!state.isOpen(), "a hold must end before its deletion admits the next holder");
    return guarded(DeleteRangeRequest.of(key));
  }

  public final PendingResult<?, TxnResponse> ifExists(RequestOp write) {
    return context.write(guarded(write), TxnResponse.class);
  }

  private TxnRequest guarded(RequestOp write) {
    return new TxnRequest(conditions(), List.of(write), List.of());
  }

  @Override
  public String toString() {
    return "the hold " + key.utf8() + " with token " + token;
  }
}
