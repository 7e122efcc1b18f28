package dev.balsa.internal.queue;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.data.TransactionalDelivery;
import dev.balsa.internal.holds.GrantedLease;
import dev.balsa.internal.holds.KeyCache;
import dev.balsa.internal.holds.LeasedKey;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.ExpiryLeases;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.Steps;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.internal.requests.TransactionRequests;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.Delivery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A queue element, and the key that marks it as delivered to this instance. */
public final class ReceivedElement<T> extends LeasedKey
    implements Delivery<T>, TransactionalDelivery {
  private static final String CHANGED = "a client has changed or deleted its keys";
  private static final Duration BACKOFF_MIN = Duration.ofSeconds(1);
  private static final int BACKOFF_DOUBLINGS_MAX = 6;

  /** Nobody waits for a marker, so a short delivery needs no watch. */
  private static final class Marker extends KeyCache {
    Marker(RecipeContext context, Bytes key) {
      super(context, RangeRequest.of(key));
    }

    @Override
    protected Contention contention() {
      return Contention.NONE;
    }
  }

  private final DelayedElements delayed;
  private final KeyValue element;
  private final Codec<T> codec;

  private ReceivedElement(
      DelayedElements delayed,
      KeyCache marker,
      GrantedLease lease,
      KeyValue element,
      Codec<T> codec) {
    super(marker, lease, marker.range().key(), element.modRevision(), new Signal());
    this.delayed = delayed;
    this.element = element;
    this.codec = codec;
  }

  /** Creates the delivery of an element that a request has just marked, and watches its marker. */
  static <T> ReceivedElement<T> watch(
      DelayedElements delayed,
      GrantedLease lease,
      TakeRequest take,
      KeyValue element,
      Codec<T> codec) {
    long revision = element.modRevision();
    Bytes key = take.marker(element.key());
    KeyValue marker = new KeyValue(key, take.holder(), revision, revision, 1, lease.id());
    try (KeyCache cache = new Marker(delayed.context(), key)) {
      ReceivedElement<T> delivery = new ReceivedElement<>(delayed, cache, lease, element, codec);
      cache.offer(revision, new RangeResponse(revision, List.of(marker), false, 1));
      delivery.watch();
      return delivery;
    }
  }

  KeyValue element() {
    return element;
  }

  @Override
  public T value() {
    return KeyHandle.decode(codec, element);
  }

  @Override
  public int attempt() {
    return (int)
        Math.min(
            delayed.keys().earlierDeliveries(element) + element.version() - 1, Integer.MAX_VALUE);
  }

  @Override
  public void done() {
    endBy(() -> {
      requireHeld();
      if (!closeBy(() -> remove(context.requests()))) {
        throw rejected();
      }
    });
  }

  @Override
  public void redeliverAfter(Duration delay) {
    if (delay.isPositive()) {
      ExpiryLeases.checked(delay);
    }
    RetriedCode.check();
    endBy(() -> {
      requireHeld();
      if (!delay.isPositive()) {
        super.close();
      } else if (!delay(delay)) {
        throw rejected();
      }
    });
  }

  @Override
  public void close() {
    RetriedCode.check();
    NonBlocking.check();
    try {
      if (isOpen()) {
        delay(BACKOFF_MIN.multipliedBy(1 << Math.clamp(attempt() - 1, 0, BACKOFF_DOUBLINGS_MAX)));
      }
    } catch (RequestFailedException releasedAnyway) {
      // As with any hold, the release continues in the background.
    }
    super.close();
  }

  /** Delays the element, and returns false if it is no longer held. */
  private boolean delay(Duration delay) {
    Function<PendingResult<?, ExpiryLeases.Timer>, Boolean> move =
        timer -> {
          ExpiryLeases.Timer lease = timer.awaitUninterruptibly();
          TxnRequest request = removal(delayed.addition(element.value(), delay, lease, attempt()));
          beginRelease();
          try {
            return context.write(request, TxnResponse.class).awaitUninterruptibly().succeeded();
          } catch (RejectedException rejected) {
            if (rejected.reason() != RejectedException.Reason.TOO_LARGE) {
              throw rejected;
            }
            // The element stays in place, hidden by its marker until the timer expires.
            RequestOp marker = lease.attach(PutRequest.of(key(), Bytes.EMPTY));
            return ifExists(marker).awaitUninterruptibly().succeeded();
          }
        };
    return closeBy(() -> {
      try {
        return context
            .requests()
            .expiryLeases()
            .use(context.requests(), delay, timer -> Steps.done(move.apply(timer)))
            .await();
      } catch (RequestFailedException failure) {
        // The element may have moved, so this instance's lease no longer proves that it is held.
        abandon();
        throw failure;
      }
    });
  }

  @Override
  public void doneIn(TransactionRequests transaction) {
    endBy(() -> {
      requireIn(transaction);
      if (!remove(transaction)) {
        throw rejected();
      }
    });
  }

  private HoldEndedException rejected() {
    requireHeld();
    abandon();
    return ended(CHANGED);
  }

  private boolean remove(StoreRequests target) {
    return target.write(removal(List.of()), TxnResponse.class).awaitUninterruptibly().succeeded();
  }

  private TxnRequest removal(List<RequestOp> otherWrites) {
    List<Compare> isOwn = List.of(exists(), Compare.unchanged(element.key(), token()));
    List<RequestOp> writes = new ArrayList<>(otherWrites);
    writes.add(DeleteRangeRequest.of(element.key()));
    writes.add(DeleteRangeRequest.of(key()));
    return new TxnRequest(isOwn, writes, List.of());
  }
}
