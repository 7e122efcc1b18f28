package dev.balsa.internal.requests;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.recipes.LocalRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A key with a typed value. Backs a {@link DistributedValue} and each entry of a {@link
 * DistributedMap}.
 */
public record KeyHandle<T>(StoreRequests requests, Bytes key, Codec<T> codec) {
  public PendingResult<?, @Nullable T> get() {
    return requests.read(this::value);
  }

  public LocalRead<@Nullable T> local() {
    return requests.local(this::value);
  }

  public PendingResult<?, PutResponse> put(T value) {
    return requests.write(PutRequest.of(key, encode(codec, value)), PutResponse.class);
  }

  /** Puts a value that expires after the given time. */
  public void put(T value, Duration timeToLive) {
    PutRequest put = PutRequest.of(key, encode(codec, value));
    try {
      requests.write(put.withLease(requests.expiryLease(timeToLive)), PutResponse.class).await();
    } catch (RejectedException rejected) {
      Failures.throwUnless(rejected, KvError.LEASE_NOT_FOUND);
      throw new RejectedException(
          RejectedException.Reason.UNAVAILABLE,
          "the time to live of "
              + key
              + " elapsed before the put was applied; it is safe to retry");
    }
  }

  /**
   * Puts a value if the key is absent. The result is the existing value, or null if there was none.
   */
  public PendingResult<?, @Nullable T> putIfAbsent(T value) {
    return requests
        .write(ifUnchanged(null, PutRequest.of(key, encode(codec, value))), TxnResponse.class)
        .as(response -> response.succeeded() ? null : value(pair(response)));
  }

  /** Deletes the key. The result is whether it existed. */
  public PendingResult<?, Boolean> delete() {
    return requests
        .write(DeleteRangeRequest.of(key), DeleteRangeResponse.class)
        .as(response -> response.deleted() > 0);
  }

  public boolean compareAndSet(@Nullable T expected, T update) {
    // Compare values rather than bytes, because different codecs may encode the same value
    // differently. Round-trip the expected value so that it matches what a read would return.
    T wanted = expected == null ? null : codec.decode(encode(codec, expected).toArray());
    PutRequest put = PutRequest.of(key, encode(codec, update));
    long deadlineNanos = requests.deadlineNanos();
    try (ContentionBackoff.Permit turn = requests.turn(key)) {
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

  /** Replaces the value with the result of a function. Null means absent in both directions. */
  public @Nullable T update(UnaryOperator<@Nullable T> function) {
    long deadlineNanos = requests.deadlineNanos();
    try (ContentionBackoff.Permit turn = requests.turn(key)) {
      KeyValue pair = requests.read(this::pair).await();
      while (true) {
        T next = function.apply(value(pair));
        if (next == null && pair == null) {
          return null;
        }
        RequestOp change =
            next == null ? DeleteRangeRequest.of(key) : PutRequest.of(key, encode(codec, next));
        TxnResponse response = attempt(turn, pair, change);
        if (response.succeeded()) {
          return next;
        }
        pair = pair(response);
        checkTime(deadlineNanos);
      }
    }
  }

  private TxnResponse attempt(
      ContentionBackoff.Permit turn, @Nullable KeyValue pair, RequestOp change) {
    turn.begins(pair == null ? 0 : pair.modRevision());
    TxnRequest request = ifUnchanged(pair, change);
    List<RequestOp> otherwise = new ArrayList<>(turn.onConflict(key));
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
      throw new RejectedException(
          RejectedException.Reason.CONFLICT,
          "too many concurrent writes to key " + key + "; it is safe to retry");
    }
  }

  /** Returns this key's pair in the given state, or null. */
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

  /**
   * Encodes an argument of the application.
   *
   * @throws NullPointerException if it is null
   */
  public static <T> Bytes encode(Codec<T> codec, T value) {
    return Bytes.wrap(codec.encode(Objects.requireNonNull(value, "null cannot be stored")));
  }

  /** Decodes the value of a pair, and adds the key to any error message. */
  public static <T> T decode(Codec<T> codec, KeyValue pair) {
    try {
      return codec.decode(pair.value().toArray());
    } catch (CodecException e) {
      throw e.at(pair.key().utf8());
    }
  }
}
