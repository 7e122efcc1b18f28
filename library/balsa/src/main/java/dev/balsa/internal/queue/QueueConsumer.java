package dev.balsa.internal.queue;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.holds.GrantedLease;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.Delivery;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Consumes elements from a queue. */
public record QueueConsumer(RecipeContext context, Queues queues, QueueKeys keys) {
  /** Requests one element, and returns null if none is available. */
  @FunctionalInterface
  interface Attempt<R> {
    /** Receives elements that were consecutive in a recent state, and probably the first ones. */
    @Nullable R run(List<KeyValue> heads) throws InterruptedException;

    /** Like {@link #run}, for a caller that a watch will tell of any other available element. */
    default @Nullable R runOnly(KeyValue element) throws InterruptedException {
      return run(List.of(element));
    }

    /** Returns how many elements are worth reading for {@link #run}. */
    default int heads() {
      return 0;
    }
  }

  /** Marks and returns the first available element, or null if the deadline passes. */
  public <T> @Nullable Delivery<T> receive(Codec<T> codec, Deadline deadline)
      throws InterruptedException {
    while (true) {
      try {
        return context.report(await(_ -> mark(codec), deadline));
      } catch (UnknownOutcomeException unknown) {
        Retries.pauseOrThrow(unknown, deadline);
      }
    }
  }

  AvailableElements available() {
    return new AvailableElements(context.requests(), keys);
  }

  /** Returns the elements that are not available yet. */
  public DelayedElements delayed() {
    return new DelayedElements(context, queues, keys);
  }

  /** Marks and returns the first available element, or null if there is none. */
  <T> @Nullable ReceivedElement<T> mark(Codec<T> codec) throws InterruptedException {
    GrantedLease lease = Failures.naming(keys.prefix(), context.lease()::get);
    TakeRequest take =
        new TakeRequest(keys.ready(), keys.taken(), lease.id(), Bytes.utf8(lease.nextName()));
    CompletableFuture<Response> response = context.requests().backend().write(take);
    KeyValue element;
    try {
      element =
          KeyHandle.first(
              (RangeResponse)
                  lease.use(context.requests().result(() -> response).about(take)::await));
    } catch (UnknownOutcomeException unknown) {
      var _ =
          response.whenComplete((result, failure) ->
              Retries.inBackground(
                  context.requests(), lease::isValid, () -> unmark(take.holder())));
      throw unknown;
    }
    if (element == null) {
      return null;
    }
    ReceivedElement<T> delivery = ReceivedElement.watch(delayed(), lease, take, element, codec);
    if (Thread.interrupted()) {
      delivery.abandon();
      throw new InterruptedException();
    }
    return delivery.grant() ? delivery : null;
  }

  /** Releases any element that was marked by a request with an unknown outcome. */
  private void unmark(Bytes holder) {
    // The earlier request is applied before this write or not at all. A transaction without a write
    // operation would not do, because etcd serves it as a read.
    Bytes unusedKey = keys.taken();
    context.write(DeleteRangeRequest.of(unusedKey), Response.class).await();
    for (KeyValue marker :
        context.read(ReadMode.LINEARIZABLE, RangeRequest.prefix(keys.taken())).kvs()) {
      if (marker.value().equals(holder)) {
        Compare isUnchanged = Compare.unchanged(marker.key(), marker.modRevision());
        TxnRequest deletion =
            new TxnRequest(
                List.of(isUnchanged), List.of(DeleteRangeRequest.of(marker.key())), List.of());
        context.write(deletion, TxnResponse.class).await();
      }
    }
  }

  /** Repeats an attempt until it returns an element, or returns null if the deadline passes. */
  <R> @Nullable R await(Attempt<R> attempt, Deadline deadline) throws InterruptedException {
    while (true) {
      Retries.throwIfInterrupted();
      try {
        // Without idle consumers to overtake, concurrent callers need not wait for each other.
        IdleConsumers idle = queues.idleConsumers.get(keys.prefix());
        boolean mayTry = deadline.hasExpired() || idle == null || !idle.isWorthJoining();
        var tried = mayTry ? survey(new ReadMode.AtLeast(0), attempt, deadline) : null;
        R result = tried == null ? null : run(attempt, tried);
        if (result == null && !deadline.hasExpired()) {
          result = awaitIdle(attempt, tried, deadline);
        }
        // Only a linearizable read can confirm that the queue is empty.
        return result == null
            ? run(attempt, survey(ReadMode.LINEARIZABLE, attempt, deadline))
            : result;
      } catch (RejectedException failure) {
        Retries.pauseOrThrow(failure, deadline);
      }
    }
  }

  private static <R> @Nullable R run(Attempt<R> attempt, DelayedElements.Counts counts)
      throws InterruptedException {
    return counts.isWorthTrying() ? attempt.run(counts.heads()) : null;
  }

  /** Waits for an element. An attempt has just failed in the state {@code tried}, if any. */
  private <R> @Nullable R awaitIdle(
      Attempt<R> attempt, DelayedElements.@Nullable Counts tried, Deadline deadline)
      throws InterruptedException {
    Signal changed = new Signal();
    IdleConsumers idle = queues.join(context.requests().backend(), keys, changed);
    try {
      if (tried != null && idle.isFirst(changed) && !idle.isWatching()) {
        idle.onEmpty(tried, /* readChanges= */ 0);
      }
      R result = null;
      while (result == null && !deadline.hasExpired()) {
        Retries.throwIfInterrupted();
        if (!idle.isFirst(changed)) {
          changed.await(deadline);
        } else {
          result = lead(attempt, idle, changed, deadline);
        }
      }
      return result;
    } finally {
      idle.remove(changed);
    }
  }

  /** Takes one step as the first of the idle consumers, and returns null unless it was the last. */
  private <R> @Nullable R lead(
      Attempt<R> attempt, IdleConsumers idle, Signal changed, Deadline deadline)
      throws InterruptedException {
    delayed().moveDue(idle.delays);
    Retries.throwIfInterrupted();
    R result = null;
    switch (idle.next()) {
      case IdleConsumers.Step.Wait _ -> changed.await(idle.delays.nextOr(deadline));
      case IdleConsumers.Step.Take step -> {
        result = attempt.runOnly(step.element());
        idle.onTried(step);
      }
      case IdleConsumers.Step.Read(long revision, long changes) -> {
        DelayedElements.Counts counts = survey(new ReadMode.AtLeast(revision), attempt, deadline);
        result = run(attempt, counts);
        if (result == null) {
          idle.onEmpty(counts, changes);
        }
        if (result == null && counts.isDue()) {
          // A full store may have rejected the move, and no watch reports when it has space again.
          Deadline pause = context.deadline(Retries.OPERATOR_PAUSE).earlier(deadline);
          changed.await(idle.delays.nextOr(pause));
        }
      }
    }
    return result;
  }

  /**
   * Counts the elements, which saves a write and a lease if there are none, and moves some that are
   * due to the tail.
   */
  private DelayedElements.Counts survey(ReadMode mode, Attempt<?> attempt, Deadline deadline)
      throws InterruptedException {
    DelayedElements.Counts counts =
        Retries.until(deadline, () -> delayed().count(mode, attempt.heads()));
    try {
      if (counts.isDue()) {
        Retries.until(deadline, delayed()::moveBatch);
      }
    } catch (RejectedException rejected) {
      // Taking the other elements frees space.
      if (rejected.reason() != RejectedException.Reason.NO_SPACE || !counts.mayHaveReady()) {
        throw rejected;
      }
    }
    return counts;
  }
}
