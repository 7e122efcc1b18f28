package dev.balsa;

import dev.balsa.core.Bytes;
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
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.requests.KeyHandle;
import dev.balsa.requests.PendingResult;
import dev.balsa.requests.StoreRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A list that all members of a cluster share, with appends at its end and removals at both ends: a
 * log, a queue, a stack. The elements of the list {@code l} live under {@code l:0000000000000001}
 * and so on.
 *
 * <p>An append finds its place when it is applied: appends of many members never collide, and none
 * is tried twice. Answers, errors and threads are as in {@link Replicated}.
 *
 * @param <T> the type of the elements
 */
public final class ReplicatedList<T> {
  /*
   * Removal needs a condition only on the key at the end. New keys are always greater than existing
   * ones, so an unmodified first key is still the first. The last key may no longer be the last, so
   * removing it also requires that no greater key exists.
   */

  private final StoreRequests requests;
  private final Bytes prefix;
  private final Codec<T> codec;

  ReplicatedList(StoreRequests requests, Bytes prefix, Codec<T> codec) {
    this.requests = requests;
    this.prefix = prefix;
    this.codec = codec;
  }

  /** Adds an element at the end. */
  public void add(T element) {
    addition(element).await();
  }

  /** As {@link #add}. */
  public CompletableFuture<@Nullable Void> addAsync(T element) {
    return addition(element).<@Nullable Void>as(done -> null).async();
  }

  /** All elements as they are at one moment, first to last. */
  public List<T> all() {
    return requests.read(this::all).await();
  }

  /** As {@link #all()}. */
  public CompletableFuture<List<T>> allAsync() {
    return requests.read(this::all).async();
  }

  /** The first element, or null if there is none. */
  public @Nullable T first() {
    return requests.read(view -> value(end(view, SortOrder.ASCEND))).await();
  }

  /** As {@link #first}. */
  public CompletableFuture<@Nullable T> firstAsync() {
    return requests.read(view -> value(end(view, SortOrder.ASCEND))).async();
  }

  /** The last element, or null if there is none. */
  public @Nullable T last() {
    return requests.read(view -> value(end(view, SortOrder.DESCEND))).await();
  }

  /** As {@link #last}. */
  public CompletableFuture<@Nullable T> lastAsync() {
    return requests.read(view -> value(end(view, SortOrder.DESCEND))).async();
  }

  /** The number of elements. */
  public long size() {
    return requests.read(this::size).await();
  }

  /** As {@link #size()}. */
  public CompletableFuture<Long> sizeAsync() {
    return requests.read(this::size).async();
  }

  /**
   * Removes the first element; of several callers each gets another one.
   *
   * @return the element, or null if there is none
   */
  public @Nullable T removeFirst() {
    return take(SortOrder.ASCEND);
  }

  /**
   * Removes the last element; of several callers each gets another one.
   *
   * @return the element, or null if there is none
   */
  public @Nullable T removeLast() {
    return take(SortOrder.DESCEND);
  }

  /**
   * Removes all elements at one moment.
   *
   * @return their number
   */
  public long clear() {
    return deletion().await();
  }

  /** As {@link #clear}. */
  public CompletableFuture<Long> clearAsync() {
    return deletion().async();
  }

  /** The elements on this member, at once; they may be old, and say how old. */
  public LocalRead<List<T>> local() {
    return requests.local(this::all);
  }

  /** This list within a transaction. */
  public ReplicatedList<T> in(Transaction transaction) {
    return new ReplicatedList<>(transaction.requests(), prefix, codec);
  }

  private PendingResult<?, PutSequentialResponse> addition(T element) {
    return requests.write(
        new PutSequentialRequest(prefix, codec.encode(element)), PutSequentialResponse.class);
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
        throw new NotDone(
            NotDone.Reason.OVERLOADED,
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
