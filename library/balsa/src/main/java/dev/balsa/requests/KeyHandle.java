package dev.balsa.requests;

import dev.balsa.Codec;
import dev.balsa.CodecException;
import dev.balsa.LocalRead;
import dev.balsa.Replicated;
import dev.balsa.ReplicatedMap;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.node.RequestException.NotDone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One key with values of one type: a {@link Replicated} is one, and so is each entry of a {@link
 * ReplicatedMap}.
 */
public record KeyHandle<T>(StoreRequests requests, Bytes key, Codec<T> codec) {
  public PendingResult<?, @Nullable T> get() {
    return requests.read(this::value);
  }

  public LocalRead<@Nullable T> local() {
    return requests.local(this::value);
  }

  public PendingResult<?, PutResponse> put(T value) {
    return requests.write(PutRequest.of(key, codec.encode(value)), PutResponse.class);
  }

  /** Puts a value that the cluster removes after a time. */
  public void put(T value, Duration timeToLive) {
    PutRequest put = PutRequest.of(key, codec.encode(value));
    try {
      requests.write(put.withLease(requests.expiryLease(timeToLive)), PutResponse.class).await();
    } catch (KvException refused) {
      refused.throwUnless(KvError.LEASE_NOT_FOUND);
      throw new NotDone(
          NotDone.Reason.LOST,
          "the time to live of " + key + " ended before the put arrived; it is safe to try again");
    }
  }

  /** Puts a value if there is none; answers with the one that is there, or null if it was put. */
  public PendingResult<?, @Nullable T> putIfAbsent(T value) {
    return requests
        .write(ifUnchanged(null, PutRequest.of(key, codec.encode(value))), TxnResponse.class)
        .as(response -> response.succeeded() ? null : value(pair(response)));
  }

  /** Deletes the key; answers whether it was there. */
  public PendingResult<?, Boolean> delete() {
    return requests
        .write(DeleteRangeRequest.of(key), DeleteRangeResponse.class)
        .as(response -> response.deleted() > 0);
  }

  public boolean compareAndSet(@Nullable T expected, T update) {
    // Two codecs or programs may write the same value differently, so values are compared, not
    // bytes; and the expected one is compared as it would be read.
    T wanted = expected == null ? null : codec.decode(codec.encode(expected));
    PutRequest put = PutRequest.of(key, codec.encode(update));
    long deadlineNanos = requests.deadlineNanos();
    try (Turns.Turn turn = requests.turn(key)) {
      KeyValue pair = requests.read(this::pair).await();
      while (Objects.equals(value(pair), wanted)) {
        TxnResponse response = attempt(turn, pair, put);
        if (response.succeeded()) {
          return true;
        }
        pair = pair(response);
        checkTime(deadlineNanos);
      }
      return false;
    }
  }

  /** Replaces the value by the result of a function; null stands for no value, on both sides. */
  public @Nullable T update(UnaryOperator<@Nullable T> function) {
    long deadlineNanos = requests.deadlineNanos();
    try (Turns.Turn turn = requests.turn(key)) {
      KeyValue pair = requests.read(this::pair).await();
      while (true) {
        T next = function.apply(value(pair));
        if (next == null && pair == null) {
          return null;
        }
        RequestOp change =
            next == null ? DeleteRangeRequest.of(key) : PutRequest.of(key, codec.encode(next));
        TxnResponse response = attempt(turn, pair, change);
        if (response.succeeded()) {
          return next;
        }
        pair = pair(response);
        checkTime(deadlineNanos);
      }
    }
  }

  private TxnResponse attempt(Turns.Turn turn, @Nullable KeyValue pair, RequestOp change) {
    turn.begins(pair == null ? 0 : pair.modRevision());
    TxnRequest request = ifUnchanged(pair, change);
    List<RequestOp> otherwise = new ArrayList<>(turn.ifLost(key));
    otherwise.addAll(request.failure());
    TxnResponse response =
        requests
            .write(
                new TxnRequest(request.compare(), request.success(), otherwise), TxnResponse.class)
            .await();
    turn.ended(response.succeeded(), response.revision());
    return response;
  }

  private TxnRequest ifUnchanged(@Nullable KeyValue pair, RequestOp change) {
    Compare condition =
        pair == null ? Compare.absent(key) : Compare.unchanged(key, pair.modRevision());
    return new TxnRequest(List.of(condition), List.of(change), List.of(RangeRequest.of(key)));
  }

  private void checkTime(long deadlineNanos) {
    if (requests.isOver(deadlineNanos)) {
      throw new NotDone(
          NotDone.Reason.OVERLOADED,
          "others kept changing the key " + key + " before this could; it is safe to try again");
    }
  }

  /** The pair of the key in a state, or null. */
  public @Nullable KeyValue pair(StoreRequests.Reader view) {
    return first(view.range(RangeRequest.of(key)));
  }

  private @Nullable KeyValue pair(TxnResponse failed) {
    return first((RangeResponse) failed.responses().getLast());
  }

  private static @Nullable KeyValue first(RangeResponse response) {
    return response.kvs().isEmpty() ? null : response.kvs().getFirst();
  }

  private @Nullable T value(StoreRequests.Reader view) {
    return value(pair(view));
  }

  private @Nullable T value(@Nullable KeyValue pair) {
    return pair == null ? null : decode(codec, pair);
  }

  /** The value of a pair; an unreadable one is named by its key. */
  public static <T> T decode(Codec<T> codec, KeyValue pair) {
    try {
      return codec.decode(pair.value());
    } catch (CodecException e) {
      throw e.at(pair.key().utf8());
    }
  }
}
