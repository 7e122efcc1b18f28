package dev.balsa.internal.remote;

import dev.balsa.core.Bytes;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.TransactionRequests;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Emulates a request that etcd does not have with a read and a conditional write, which are
 * repeated until the condition holds. The keys, values and response are those of Balsa's store.
 */
sealed interface CompareAndSwap {
  /** The step that follows a read. */
  sealed interface Plan {}

  /** The request needs no write. */
  record Done(Response response) implements Plan {}

  /** The read was incomplete, and the next one covers more keys. */
  record ReadAgain() implements Plan {}

  /** The request is complete if the transaction succeeds. */
  record Swap(TxnRequest txn, Function<TxnResponse, Response> response) implements Plan {}

  /** Returns the emulation of a request, or null if etcd supports it. */
  static @Nullable CompareAndSwap of(Request request, QueueEnds heads, QueueEnds tails) {
    return switch (request) {
      case AddRequest add -> new Add(add);
      case TxnRequest txn
          when txn.failure().size() == 1
              && txn.failure().getFirst() instanceof TxnRequest existing
              && existing.success().size() == 1
              && existing.success().getFirst() instanceof AddRequest add ->
          new CreateOrAdd(txn, new Add(add));
      case PutSequentialRequest put -> new PutSequential(put, tails);
      case TakeRequest take -> new Take(take, heads);
      default -> null;
    };
  }

  TxnRequest read();

  /**
   * Decides what to write.
   *
   * @throws dev.balsa.kv.requests.KvException if the store would reject the request in this state
   */
  Plan plan(TxnResponse state);

  /** Emulates {@link AddRequest}. */
  record Add(AddRequest request) implements CompareAndSwap {
    @Override
    public TxnRequest read() {
      return txn(List.of(), RangeRequest.of(request.key()));
    }

    @Override
    public Swap plan(TxnResponse state) {
      KeyValue old = KeyHandle.first(range(state, 0));
      long sum = KeyHandle.sum(old, request.delta());
      return new Swap(
          txn(
              List.of(Compare.unchanged(request.key(), old == null ? 0 : old.modRevision())),
              PutRequest.of(request.key(), Bytes.utf8(Long.toString(sum)))
                  .withLease(old == null ? 0 : old.lease())),
          written -> new AddResponse(written.revision(), sum));
    }
  }

  /**
   * Emulates the transaction of {@link KeyHandle#add}, which creates a key that is absent, adds to
   * one that has a lease, and reads a permanent one.
   */
  record CreateOrAdd(TxnRequest request, Add add) implements CompareAndSwap {
    @Override
    public TxnRequest read() {
      return add.read();
    }

    @Override
    public Plan plan(TxnResponse state) {
      KeyValue old = KeyHandle.first(range(state, 0));
      if (old == null) {
        return new Swap(
            new TxnRequest(request.compare(), request.success(), List.of()), written -> written);
      } else if (old.lease() == 0) {
        return new Done(existing(new TxnResponse(state.revision(), false, state.responses())));
      }
      Swap addition = add.plan(state);
      return new Swap(
          addition.txn(),
          written -> {
            var sum = addition.response().apply(written).as(AddResponse.class);
            return existing(new TxnResponse(written.revision(), true, List.of(sum)));
          });
    }

    private static TxnResponse existing(TxnResponse nested) {
      return new TxnResponse(nested.revision(), false, List.of(nested));
    }
  }

  /** Emulates {@link PutSequentialRequest}. */
  final class PutSequential implements CompareAndSwap {
    private final PutSequentialRequest request;
    private final QueueEnds tails;
    private @Nullable Bytes tail;

    PutSequential(PutSequentialRequest request, QueueEnds tails) {
      this.request = request;
      this.tails = tails;
      this.tail = tails.get(request.prefix());
    }

    @Override
    public TxnRequest read() {
      return txn(List.of(), tail == null ? request.neighbor() : request.neighborFrom(tail));
    }

    @Override
    public Plan plan(TxnResponse state) {
      KeyValue neighbor = KeyHandle.first(range(state, 0));
      if (neighbor == null && tail != null) {
        tails.forget(request.prefix());
        tail = null;
        return new ReadAgain();
      }
      if (neighbor != null && !request.descending()) {
        tails.record(request.prefix(), neighbor.key(), range(state, 0).count());
      }
      Bytes key = request.keyNextTo(neighbor == null ? null : neighbor.key());
      return new Swap(
          txn(
              List.of(TransactionRequests.isOutermost(request, key)),
              PutRequest.of(key, request.value())),
          written -> new PutSequentialResponse(written.revision(), key));
    }
  }

  /** Emulates {@link TakeRequest}. */
  final class Take implements CompareAndSwap {
    private static final int FIRST_LIMIT = 16;

    /** How many sequence numbers other consumers may take between two reads near the head. */
    private static final int NUMBERS_AHEAD = 64;

    private final TakeRequest request;
    private final QueueEnds heads;
    private @Nullable Bytes head;
    private long limit = FIRST_LIMIT;

    Take(TakeRequest request, QueueEnds heads) {
      this.request = request;
      this.heads = heads;
      this.head = heads.get(request.prefix());
    }

    @Override
    public TxnRequest read() {
      Bytes prefix = request.prefix();
      Bytes end = KeyRange.prefixEnd(prefix);
      if (head != null) {
        long number = PutSequentialRequest.numberAbove(prefix, head) + NUMBERS_AHEAD;
        end = PutSequentialRequest.key(prefix, Math.min(number, PutSequentialRequest.NUMBER_MAX));
      }
      return txn(
          List.of(),
          RangeRequest.range(prefix, end).withLimit(limit).withoutValues(),
          RangeRequest.prefix(request.markerPrefix()).withoutValues());
    }

    @Override
    public Plan plan(TxnResponse state) {
      RangeResponse elements = range(state, 0);
      Set<Bytes> markers =
          range(state, 1).kvs().stream().map(KeyValue::key).collect(Collectors.toSet());
      for (KeyValue element : elements.kvs()) {
        if (!markers.contains(request.marker(element.key()))) {
          heads.record(request.prefix(), element.key(), elements.count());
          return claim(element, state.revision());
        }
      }
      if (elements.more()) {
        limit = markers.size() + (long) FIRST_LIMIT;
        return new ReadAgain();
      }
      if (head != null) {
        heads.forget(request.prefix());
        head = null;
        return new ReadAgain();
      }
      return new Done(new RangeResponse(state.revision(), List.of(), false, 0));
    }

    private Swap claim(KeyValue element, long readRevision) {
      Bytes key = element.key();
      Bytes marker = request.marker(key);
      List<Compare> isFirstUnclaimed =
          List.of(
              Compare.unchanged(key, element.modRevision()),
              Compare.absent(marker),
              createdBy(request.prefix(), key, readRevision));
      if (request.lease() == 0) {
        return new Swap(
            txn(isFirstUnclaimed, RangeRequest.of(key), DeleteRangeRequest.of(key)),
            written -> new RangeResponse(written.revision(), range(written, 0).kvs(), false, 1));
      }
      return new Swap(
          txn(
              isFirstUnclaimed,
              PutRequest.of(marker, request.holder()).withLease(request.lease()),
              new PutRequest(key, Bytes.EMPTY, 0, false, true, true),
              RangeRequest.of(key)),
          written -> new RangeResponse(written.revision(), range(written, 2).kvs(), false, 1));
    }
  }

  private static TxnRequest txn(List<Compare> conditions, RequestOp... ops) {
    return new TxnRequest(conditions, List.of(ops), List.of());
  }

  private static RangeResponse range(TxnResponse response, int index) {
    return (RangeResponse) response.responses().get(index);
  }

  /** Returns a condition that no key in a range was created after a revision. */
  private static Compare createdBy(Bytes from, Bytes to, long revision) {
    return new Compare(
        from, to, Compare.Relation.LESS, Compare.Target.CREATE, revision + 1, Bytes.EMPTY);
  }
}
