package dev.balsa.internal.holds;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.log.Uninterruptibly;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call that waits to be admitted by a {@link WaitQueue}. A waiter whose key is lost joins the
 * queue again. Unless the call returns a hold, its key is deleted. Confined to the calling thread.
 */
public final class Acquisition {
  /** How long a waiter whose time is up waits for the cluster to confirm that it has left. */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

  private final RecipeContext context;
  private final WaitQueue queue;
  private final KeyCreation creation;
  private final boolean isGuardSufficient;
  private final Deadline deadline;
  private final Signal changed = new Signal();
  private @Nullable LeasedKey own;

  /**
   * Creates an acquisition, which takes over closing the queue.
   *
   * @param isGuardSufficient whether the guard creates the key only if it is admitted immediately
   */
  public Acquisition(
      WaitQueue queue,
      String value,
      KeyCreation.Guard guard,
      boolean isGuardSufficient,
      Deadline deadline) {
    this.context = queue.context;
    this.queue = queue;
    this.creation = new KeyCreation(queue, value, guard);
    this.isGuardSufficient = isGuardSufficient;
    this.deadline = deadline;
  }

  /**
   * Waits for the hold.
   *
   * @return the hold, or null if the deadline passes
   * @throws dev.balsa.exception.RequestFailedException if the cluster does not respond in time, or
   *     the instance stops
   */
  public @Nullable LeasedKey await() throws InterruptedException {
    try {
      boolean isGranted = resume();
      if (isGranted) {
        // A canceled caller would never release the hold.
        Retries.throwIfInterrupted();
      }
      return isGranted ? take() : null;
    } finally {
      end();
    }
  }

  /** Like {@link #await}, but keeps its place when interrupted and restores the status. */
  public @Nullable LeasedKey awaitUninterruptibly() {
    try {
      return Uninterruptibly.await(this::resume) ? take() : null;
    } finally {
      end();
    }
  }

  private @Nullable LeasedKey take() {
    LeasedKey granted = own;
    own = null;
    return context.report(granted);
  }

  private void end() {
    if (own != null) {
      own.abandon();
    }
    creation.close();
    queue.close();
  }

  /** Starts waiting, or continues after an interrupt. Returns whether the key was granted. */
  private boolean resume() throws InterruptedException {
    while (true) {
      LeasedKey key = own != null ? own : creation.await(deadline, changed);
      if (key == null) {
        return false;
      }
      own = key;
      if ((isGuardSufficient || awaitAdmission(key)) && key.grant()) {
        return true;
      }
      key.abandon();
      own = null;
      queue.throwIfFailed();
      context.state().requireOpen();
      if (deadline.hasExpired()) {
        return false;
      }
    }
  }

  /** Returns false if the deadline passes or the key is lost. */
  private boolean awaitAdmission(LeasedKey key) throws InterruptedException {
    while (key.isValid()) {
      if (queue.admits(key)) {
        return true;
      }
      if (deadline.hasExpired()) {
        awaitOwnKey(key);
        return leaveUnlessAdmitted(key);
      }
      changed.await(deadline);
    }
    return false;
  }

  /** Waits until the copy contains the key, so that even a zero timeout examines the queue. */
  private void awaitOwnKey(LeasedKey key) throws InterruptedException {
    Deadline limit = context.requestDeadline();
    while (key.isValid() && queue.revision() < key.token()) {
      if (limit.hasExpired()) {
        throw new RejectedException(
            RejectedException.Reason.UNAVAILABLE,
            "could not read the waiters of %s in time; it is safe to retry"
                .formatted(RecipeContext.name(queue.range().key())));
      }
      changed.await(limit);
    }
  }

  /**
   * Deletes the key only while the oldest key still exists. Otherwise, waiters that time out in
   * quick succession would each find only their predecessor's dying key, and none would get a free
   * lock.
   */
  private boolean leaveUnlessAdmitted(LeasedKey key) throws InterruptedException {
    Deadline limit = Deadline.after(context.threads(), LEAVE_TIMEOUT);
    Signal queueChanged = new Signal();
    KeyValue staleOldest = null;
    try {
      while (key.isValid() && !limit.hasExpired()) {
        KeyValue oldest = queue.oldest();
        if (queue.admits(key)) {
          return true;
        }
        if (oldest == null || oldest.equals(staleOldest)) {
          queueChanged.await(limit);
        } else if (mayHaveLeft(key, oldest, limit)) {
          return false;
        } else {
          staleOldest = oldest;
          queue.addObserver(queueChanged);
        }
      }
      return false;
    } finally {
      queue.removeObserver(queueChanged);
    }
  }

  private boolean mayHaveLeft(LeasedKey key, KeyValue oldest, Deadline limit)
      throws InterruptedException {
    TxnRequest leave =
        new TxnRequest(
            List.of(Compare.unchanged(oldest.key(), oldest.modRevision())),
            List.of(DeleteRangeRequest.of(key.key())),
            List.of());
    CompletableFuture<TxnResponse> response = context.write(leave, TxnResponse.class).send();
    context.threads().await(response, limit.remainingNanos());
    if (!response.isDone() || response.isCompletedExceptionally()) {
      return true;
    }
    if (response.join().succeeded()) {
      key.onDeleted();
    }
    return response.join().succeeded();
  }
}
