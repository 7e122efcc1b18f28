package dev.balsa.internal.data;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.LocalRead;
import dev.balsa.recipes.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Implements {@link DistributedDeque}. */
public final class DequeRecipe<T> implements DistributedDeque<T> {
  /*
   * Removal needs a condition only on the key at the end. New keys are always greater than existing
   * ones, so an unmodified first key is still the first. The last key may no longer be the last, so
   * removing it also requires that no greater key exists.
   */

  private final StoreRequests requests;
  private final Bytes prefix;
  private final Codec<T> codec;

  public DequeRecipe(StoreRequests requests, Bytes prefix, Codec<T> codec) {
    this.requests = requests;
    this.prefix = prefix;
    this.codec = codec;
  }

  @Override
  public void add(T element) {
    addition(element).await();
  }

  @Override
  public CompletableFuture<@Nullable Void> addAsync(T element) {
    return addition(element).<@Nullable Void>as(done -> null).async();
  }

  @Override
  public List<T> all() {
    return requests.read(this::all).await();
  }

  @Override
  public CompletableFuture<List<T>> allAsync() {
    return requests.read(this::all).async();
  }

  @Override
  public @Nullable T first() {
    return requests.read(view -> value(end(view, SortOrder.ASCEND))).await();
  }

  @Override
  public CompletableFuture<@Nullable T> firstAsync() {
    return requests.read(view -> value(end(view, SortOrder.ASCEND))).async();
  }

  @Override
  public @Nullable T last() {
    return requests.read(view -> value(end(view, SortOrder.DESCEND))).await();
  }

  @Override
  public CompletableFuture<@Nullable T> lastAsync() {
    return requests.read(view -> value(end(view, SortOrder.DESCEND))).async();
  }

  @Override
  public long size() {
    return requests.read(this::size).await();
  }

  @Override
  public CompletableFuture<Long> sizeAsync() {
    return requests.read(this::size).async();
  }

  @Override
  public @Nullable T removeFirst() {
    return take(SortOrder.ASCEND);
  }

  @Override
  public @Nullable T removeLast() {
    return take(SortOrder.DESCEND);
  }

  @Override
  public long clear() {
    return deletion().await();
  }

  @Override
  public CompletableFuture<Long> clearAsync() {
    return deletion().async();
  }

  @Override
  public LocalRead<List<T>> local() {
    return requests.local(this::all);
  }

  @Override
  public DistributedDeque<T> within(Transaction transaction) {
    return new DequeRecipe<>(((TransactionAttempt) transaction).requests(), prefix, codec);
  }

  private PendingResult<?, PutSequentialResponse> addition(T element) {
    return requests.write(
        new PutSequentialRequest(prefix, KeyHandle.encode(codec, element)),
        PutSequentialResponse.class);
  }

  private PendingResult<?, Long> deletion() {
    return requests
        .write(DeleteRangeRequest.prefix(prefix), DeleteRangeResponse.class)
        .as(DeleteRangeResponse::deleted);
  }

  private @Nullable T take(SortOrder order) {
    long deadlineNanos = requests.deadlineNanos();
    KeyValue end = requests.read(view -> end(view, order)).await();
    while (end != null) {
      T value = KeyHandle.decode(codec, end);
      TxnResponse response = requests.write(taking(end, order), TxnResponse.class).await();
      if (response.succeeded()) {
        return value;
      }
      List<KeyValue> left = ((RangeResponse) response.responses().getFirst()).kvs();
      end = left.isEmpty() ? null : left.getFirst();
      if (requests.isOver(deadlineNanos)) {
        throw new RejectedException(
            RejectedException.Reason.CONFLICT,
            "too many concurrent removals from " + prefix + "; it is safe to retry");
      }
    }
    return null;
  }

  private TxnRequest taking(KeyValue end, SortOrder order) {
    List<Compare> conditions = new ArrayList<>();
    conditions.add(Compare.unchanged(end.key(), end.modRevision()));
    if (order == SortOrder.DESCEND) {
      byte[] behind = new byte[end.key().length() + 1];
      System.arraycopy(end.key().toArray(), 0, behind, 0, end.key().length());
      conditions.add(
          new Compare(
              Bytes.wrap(behind),
              KeyRange.prefixEnd(prefix),
              Compare.Relation.EQUAL,
              Compare.Target.VERSION,
              0,
              Bytes.EMPTY));
    }
    return new TxnRequest(
        conditions, List.of(DeleteRangeRequest.of(end.key())), List.of(end(order)));
  }

  private RangeRequest end(SortOrder order) {
    return new RangeRequest(
        prefix,
        KeyRange.prefixEnd(prefix),
        1,
        0,
        order,
        RangeRequest.SortTarget.KEY,
        false,
        false,
        false,
        0,
        0,
        0,
        0);
  }

  private @Nullable KeyValue end(StoreRequests.Reader view, SortOrder order) {
    List<KeyValue> found = view.range(end(order)).kvs();
    return found.isEmpty() ? null : found.getFirst();
  }

  private @Nullable T value(@Nullable KeyValue pair) {
    return pair == null ? null : KeyHandle.decode(codec, pair);
  }

  private List<T> all(StoreRequests.Reader view) {
    List<T> elements = new ArrayList<>();
    for (KeyValue pair : view.range(RangeRequest.prefix(prefix)).kvs()) {
      elements.add(KeyHandle.decode(codec, pair));
    }
    return List.copyOf(elements);
  }

  private long size(StoreRequests.Reader view) {
    return view.range(RangeRequest.prefix(prefix).counting()).count();
  }
}
