package dev.balsa.internal.locks;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.LockLostException;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.internal.requests.TransactionRequests;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.Delivery;
import java.util.List;

/** A queue element, and the key that marks it as delivered to this member. */
public final class ReceivedElement<T> extends LeasedKey implements Delivery<T> {
  private static final String CHANGED = "a client has changed or deleted its keys";

  private final KeyValue element;
  private final Codec<T> codec;

  ReceivedElement(
      Requests requests, GrantedLease lease, Bytes marker, KeyValue element, Codec<T> codec) {
    super(requests, lease, marker, element.modRevision(), new Signal());
    this.element = element;
    this.codec = codec;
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
    if (!closeBy(() -> remove(requests))) {
      throw rejected();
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
        .await()
        .succeeded();
  }
}
