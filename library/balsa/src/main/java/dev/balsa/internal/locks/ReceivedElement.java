package dev.balsa.internal.locks;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.requests.ExpiryLeases;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.internal.requests.TransactionRequests;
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
import java.util.List;
import java.util.function.Function;

/** A queue element, and the key that marks it as delivered to this instance. */
public final class ReceivedElement<T> extends LeasedKey implements Delivery<T> {
  private static final String CHANGED = "a client has changed or deleted its keys";

  private final KeyValue element;
  private final Codec<T> codec;

  private ReceivedElement(KeyMirror marker, GrantedLease lease, KeyValue element, Codec<T> codec) {
    super(marker, lease, marker.range().key(), element.modRevision(), new Signal());
    this.element = element;
    this.codec = codec;
  }

  /** Creates the delivery of an element that a request has just marked, and watches its marker. */
  static <T> ReceivedElement<T> watch(
      RecipeContext context,
      GrantedLease lease,
      TakeRequest take,
      KeyValue element,
      Codec<T> codec) {
    long revision = element.modRevision();
    Bytes key = take.marker(element.key());
    KeyValue marker = new KeyValue(key, take.holder(), revision, revision, 1, lease.id());
    try (KeyMirror mirror = new KeyMirror(context, RangeRequest.of(key))) {
      ReceivedElement<T> delivery = new ReceivedElement<>(mirror, lease, element, codec);
      mirror.offer(revision, new RangeResponse(revision, List.of(marker), false, 1));
      delivery.watch();
      return delivery;
    }
  }

  @Override
  public T value() {
    return KeyHandle.decode(codec, element);
  }

  @Override
  public int attempt() {
    return (int) Math.min(element.version() - 1, Integer.MAX_VALUE);
  }

  @Override
  public void done() {
    requireHeld();
    if (!closeBy(() -> remove(context.requests()))) {
      throw rejected();
    }
  }

  @Override
  public void redeliverAfter(Duration delay) {
    if (!delay.isZero()) {
      ExpiryLeases.checked(delay);
    }
    requireHeld();
    if (delay.isZero()) {
      close();
      return;
    }
    // The marker moves to a lease that is never renewed, and is deleted when it expires.
    PutRequest marker = PutRequest.of(key(), Bytes.utf8("delayed"));
    Function<PendingResult<?, Long>, Boolean> move =
        timer ->
            ifExists(marker.withLease(timer.awaitUninterruptibly()))
                .awaitUninterruptibly()
                .succeeded();
    try {
      if (!closeBy(() -> context.requests().expiryLeases().use(delay, move))) {
        throw rejected();
      }
    } catch (RequestFailedException failure) {
      // The marker may have moved, so this instance's lease no longer proves that it is held.
      abandon();
      throw failure;
    }
  }

  /**
   * Removes the element as part of a transaction.
   *
   * @throws LockLostException if the delivery is no longer held
   */
  public void doneIn(TransactionRequests transaction) {
    requireIn(transaction);
    if (!remove(transaction)) {
      throw rejected();
    }
  }

  private LockLostException rejected() {
    requireHeld();
    abandon();
    return ended(CHANGED);
  }

  private boolean remove(StoreRequests target) {
    List<Compare> isOwn = List.of(exists(), Compare.unchanged(element.key(), token()));
    List<RequestOp> deletions =
        List.of(DeleteRangeRequest.of(element.key()), DeleteRangeRequest.of(key()));
    return target
        .write(new TxnRequest(isOwn, deletions, List.of()), TxnResponse.class)
        .awaitUninterruptibly()
        .succeeded();
  }
}
