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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A key with a typed value. Backs a value, a counter and each entry of a map. */
public record KeyHandle<T>(StoreRequests requests, Bytes key, Codec<T> codec) {
  public KeyHandle {
    Objects.requireNonNull(codec, "codec");
  }

  public PendingResult<?, @Nullable T> get() {
    return requests.range(RangeRequest.of(key)).<@Nullable T>as(found -> value(first(found)));
  }

  public PendingResult<?, PutResponse> put(T value) {
    return requests.write(putting(value), PutResponse.class);
  }

  /** Puts a value that expires after the given time. */
  public void put(T value, Duration timeToLive) {
    expiring(value, timeToLive, put -> requests.write(put, PutResponse.class).await());
  }

  /** Puts a value, and returns the previous one or null. */
  public @Nullable T getAndPut(T value) {
    return value(requests.write(putting(value).withPrevKv(), PutResponse.class).await().prevKv());
  }

  /** Puts a value if the key is absent. The result is the existing value or null. */
  public PendingResult<?, @Nullable T> putIfAbsent(T value) {
    return putIfAbsent(putting(value));
  }

  /** Puts an expiring value if the key is absent, and returns the existing value or null. */
  public @Nullable T putIfAbsent(T value, Duration timeToLive) {
    return this.<@Nullable T>expiring(value, timeToLive, put -> putIfAbsent(put).await());
  }

  private PendingResult<?, @Nullable T> putIfAbsent(PutRequest put) {
    return requests
        .write(ifUnchanged(null, put), TxnResponse.class)
        .<@Nullable T>as(response -> response.succeeded() ? null : value(pair(response)));
  }

  /** Puts a value if the key exists, and returns the previous value or null. */
  public @Nullable T replace(T value) {
    Compare exists = Compare.of(key, Compare.Target.VERSION, Compare.Relation.GREATER, 0);
    var request = new TxnRequest(List.of(exists), List.of(putting(value).withPrevKv()), List.of());
    TxnResponse response = requests.write(request, TxnResponse.class).await();
    return response.succeeded()
        ? value(response.responses().getFirst().as(PutResponse.class).prevKv())
        : null;
  }

  private <R extends @Nullable Object> R expiring(
      T value, Duration timeToLive, Function<PutRequest, R> write) {
    PutRequest put = putting(value);
    try {
      return write.apply(
          put.withLease(Failures.naming(key, () -> requests.cluster().expiryLease(timeToLive))));
    } catch (RejectedException rejected) {
      Failures.throwUnless(rejected, KvError.LEASE_NOT_FOUND);
      throw new RejectedException(
          RejectedException.Reason.UNAVAILABLE,
          "the time to live of "
              + key
              + " elapsed before the put was applied; it is safe to retry");
    }
  }

  /** Deletes the key. The result is whether it existed. */
  public PendingResult<?, Boolean> delete() {
    return requests
        .write(DeleteRangeRequest.of(key), DeleteRangeResponse.class)
        .as(response -> response.deleted() > 0);
  }

  /** Deletes the key, and returns the previous value or null. */
  public @Nullable T getAndDelete() {
    var request = new DeleteRangeRequest(key, Bytes.EMPTY, true);
    List<KeyValue> deleted = requests.write(request, DeleteRangeResponse.class).await().prevKvs();
    return deleted.isEmpty() ? null : value(deleted.getFirst());
  }

  /** Replaces the value if it equals the expected one. Null means absent in both arguments. */
  public boolean compareAndSet(@Nullable T expected, @Nullable T update) {
    // Compare values rather than bytes, because different codecs may encode the same value
    // differently. Round-trip the expected value so that it matches what a read would return.
    T wanted = expected == null ? null : codec.decode(codec.encode(expected));
    RequestOp change = change(update);
    return modify(value -> Objects.deepEquals(value, wanted) ? change : null);
  }

  /** Deletes the key if its value equals an object of any type. */
  public boolean deleteIfEqual(Object expected) {
    return modify(value -> Objects.deepEquals(value, expected) ? change(null) : null);
  }

  /** Replaces the value with the result of a function. Null means absent in both directions. */
  public @Nullable T update(UnaryOperator<@Nullable T> function) {
    Objects.requireNonNull(function, "function");
    List<@Nullable T> result = new ArrayList<>(1);
    modify(value -> {
      T next = function.apply(value);
      result.clear();
      result.add(next);
      return next == null && value == null ? null : change(next);
    });
    return result.getFirst();
  }

  /**
   * Applies the write that a function derives from the current value, and repeats after a conflict.
   * Returns false if the function returns null instead of a write.
   */
  private boolean modify(Function<@Nullable T, @Nullable RequestOp> decision) {
    if (requests instanceof Requests cluster) {
      cluster.rejectWriteInTransaction();
    }
    long deadlineNanos = requests.cluster().deadlineNanos();
    try (ContentionBackoff.Permit turn = requests.turn(key)) {
      KeyValue pair = first(requests.range(RangeRequest.of(key)).await());
      while (true) {
        RequestOp change = decision.apply(value(pair));
        if (change == null) {
          return false;
        }
        TxnResponse response = attempt(turn, pair, change);
        if (response.succeeded()) {
          return true;
        }
        pair = pair(response);
        requests.cluster().rejectConflictAfter(deadlineNanos, key);
      }
    }
  }

  private TxnResponse attempt(
      ContentionBackoff.Permit turn, @Nullable KeyValue pair, RequestOp change) {
    TxnRequest request = ifUnchanged(pair, change);
    List<RequestOp> otherwise = new ArrayList<>(turn.onConflict(pair, key));
    otherwise.addAll(request.failure());
    TxnResponse response =
        requests
            .write(
                new TxnRequest(request.compare(), request.success(), otherwise), TxnResponse.class)
            .await();
    if (!response.succeeded()) {
      turn.lost();
    } else if (change instanceof PutRequest put && requests instanceof Requests) {
      turn.won(pair, put);
    }
    return response;
  }

  private TxnRequest ifUnchanged(@Nullable KeyValue pair, RequestOp change) {
    Compare condition = pair == null ? Compare.absent(key) : ContentionBackoff.sameValue(pair);
    return new TxnRequest(List.of(condition), List.of(change), List.of(RangeRequest.of(key)));
  }

  private RequestOp change(@Nullable T value) {
    return value == null ? DeleteRangeRequest.of(key) : putting(value);
  }

  private PutRequest putting(T value) {
    return PutRequest.of(key, encode(codec, value));
  }

  private static @Nullable KeyValue pair(TxnResponse failed) {
    return first(failed.responses().getLast().as(RangeResponse.class));
  }

  /** Decodes a pair of this key, or returns null for null. */
  public @Nullable T value(@Nullable KeyValue pair) {
    return pair == null ? null : decode(codec, pair);
  }

  /** Returns the first pair of a response, or null if it is empty. */
  public static @Nullable KeyValue first(RangeResponse response) {
    return response.kvs().isEmpty() ? null : response.kvs().getFirst();
  }

  /** Returns the condition that a range is empty. */
  public static Compare noKeys(Bytes from, Bytes to) {
    return new Compare(from, to, Compare.Relation.EQUAL, Compare.Target.VERSION, 0, Bytes.EMPTY);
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
    return decode(codec, pair, pair.value());
  }

  /** Decodes the part of a pair's key that follows a prefix. */
  public static <T> T decodeKey(Codec<T> codec, KeyValue pair, Bytes prefix) {
    return decode(codec, pair, pair.key().slice(prefix.length(), pair.key().length()));
  }

  private static <T> T decode(Codec<T> codec, KeyValue pair, Bytes bytes) {
    try {
      return codec.decode(bytes.toArray());
    } catch (CodecException e) {
      throw new CodecException("key " + pair.key().utf8() + ": " + e.getMessage(), e);
    }
  }
}
