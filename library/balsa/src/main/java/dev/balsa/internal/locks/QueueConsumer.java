package dev.balsa.internal.locks;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.requests.KeyWatches;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Consumes elements from a queue.
 *
 * @param prefix the key prefix of the elements
 * @param takenPrefix the key prefix of the markers for delivered elements
 */
public record QueueConsumer(RecipeContext context, Bytes prefix, Bytes takenPrefix) {
  /** Removes and returns the first available element, or null if the deadline passes. */
  public @Nullable KeyValue take(Deadline deadline) throws InterruptedException {
    return await(
        () ->
            element(
                context.requests().write(removal(), RangeResponse.class).awaitUninterruptibly()),
        deadline);
  }

  /** Marks and returns the first available element, or null if the deadline passes. */
  public <T> @Nullable Delivery<T> receive(Codec<T> codec, Deadline deadline)
      throws InterruptedException {
    while (true) {
      try {
        return await(() -> mark(codec), deadline);
      } catch (UnknownOutcomeException unknown) {
        Retries.pauseOrThrow(unknown, deadline);
      }
    }
  }

  private TakeRequest removal() {
    return new TakeRequest(prefix, takenPrefix, 0, Bytes.EMPTY);
  }

  private static @Nullable KeyValue element(RangeResponse response) {
    return response.kvs().isEmpty() ? null : response.kvs().getFirst();
  }

  private <T> @Nullable Delivery<T> mark(Codec<T> codec) {
    Requests requests = context.requests();
    GrantedLease lease = context.lease().get();
    TakeRequest take =
        new TakeRequest(prefix, takenPrefix, lease.id(), Bytes.utf8(lease.nextName()));
    KeyValue element;
    try {
      element = element(lease.write(take, RangeResponse.class));
    } catch (UnknownOutcomeException unknown) {
      Retries.inBackground(requests.threads(), lease::isValid, () -> unmark(lease, take.holder()));
      throw unknown;
    }
    if (element == null) {
      return null;
    }
    var delivery =
        new ReceivedElement<>(requests, lease, take.marker(element.key()), element, codec);
    delivery.watch();
    return delivery.grant() ? delivery : null;
  }

  /** Releases any element that was marked by a request with an unknown outcome. */
  private void unmark(GrantedLease lease, Bytes holder) {
    Requests requests = context.requests();
    // The session guarantees that the earlier request is applied before this empty one or not at
    // all.
    requests.write(new TxnRequest(List.of(), List.of(), List.of()), TxnResponse.class).await();
    for (KeyValue marker : context.view().range(RangeRequest.prefix(takenPrefix)).kvs()) {
      if (marker.value().equals(holder)) {
        new LeasedKey(requests, lease, marker.key(), marker.createRevision(), new Signal())
            .deletion()
            .await();
      }
    }
  }

  private <R> @Nullable R await(Supplier<@Nullable R> attempt, Deadline deadline)
      throws InterruptedException {
    while (true) {
      Retries.throwIfInterrupted();
      try {
        // Only a linearizable read can confirm that the queue is empty.
        boolean mayHave =
            hasFree(context.view()) || hasFree(context.requests().state().awaitUninterruptibly());
        R result = mayHave ? attempt.get() : null;
        return result != null || deadline.hasExpired() ? result : awaitIdle(attempt, deadline);
      } catch (RejectedException failure) {
        Retries.pauseOrThrow(failure, deadline);
      }
    }
  }

  private <R> @Nullable R awaitIdle(Supplier<@Nullable R> attempt, Deadline deadline)
      throws InterruptedException {
    Signal changed = new Signal();
    IdleConsumers idle = context.idleConsumers();
    KeyWatches watches = context.requests().watches();
    List<KeyWatches.Watch> open = new ArrayList<>();
    idle.add(prefix, changed);
    try {
      while (!idle.isFirst(prefix, changed) && !deadline.hasExpired()) {
        changed.await(deadline);
      }
      open.add(watches.watch(RangeRequest.prefix(prefix).keys(), changed::raise));
      open.add(watches.watch(RangeRequest.prefix(takenPrefix).keys(), changed::raise));
      R result = null;
      while (result == null && !deadline.hasExpired()) {
        Retries.throwIfInterrupted();
        watches.requireOpen();
        if (hasFree(watches.view())) {
          result = attempt.get();
        } else {
          changed.await(deadline);
        }
      }
      return result;
    } finally {
      open.forEach(KeyWatches.Watch::close);
      idle.remove(prefix, changed);
    }
  }

  private boolean hasFree(StoreView view) {
    // Comparing counts is fast but not sufficient, because a marker outlives a manually deleted
    // element.
    return view.count(prefix, KeyRange.prefixEnd(prefix))
            > view.count(takenPrefix, KeyRange.prefixEnd(takenPrefix))
        || view.range(RangeRequest.prefix(prefix)).kvs().stream()
            .anyMatch(pair -> view.get(removal().marker(pair.key())) == null);
  }
}
