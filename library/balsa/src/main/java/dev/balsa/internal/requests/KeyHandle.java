package dev.balsa.internal.requests;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.ErrorContext;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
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

  /** What a put does to the expiry of its key. */
  public sealed interface Expiry {
    /** The key becomes permanent. */
    Expiry NEVER = new Never();

    /** The key keeps its time to live, if it has one. */
    Expiry UNCHANGED = new Unchanged();

    /** See {@link #NEVER}. */
    record Never() implements Expiry {}

    /** See {@link #UNCHANGED}. */
    record Unchanged() implements Expiry {}

    /** The key gets a new time to live, which must be in range. */
    record After(Duration timeToLive) implements Expiry {
      public After {
        ExpiryLeases.checked(timeToLive);
      }
    }
  }

  /** A write that is derived from the current pair, or null for none, and the call's result. */
  private record Update<R extends @Nullable Object>(@Nullable RequestOp change, R result) {}

  public KeyWrite<@Nullable Void> put(T value, Expiry expiry) {
    PutRequest put = putting(value);
    return writing(put, expiry, expiring(put, expiry, op -> requests.write(op, Response.class)))
        .<@Nullable Void>as(done -> null);
  }

  /** Creates a write of this key that is a single request. */
  public <R extends Response> KeyWrite<R> write(RequestOp operation, Class<R> kind) {
    return writing(operation, requests.write(operation, kind));
  }

  /** Like {@link #write}; see {@link StoreRequests#writeBlind}. */
  public KeyWrite<@Nullable Void> writeBlind(RequestOp operation) {
    return this.<@Nullable Void>writing(operation, requests.writeBlind(operation));
  }

  private <R extends @Nullable Object> KeyWrite<R> writing(RequestOp operation, Steps<R> steps) {
    return writing(operation, Expiry.NEVER, steps);
  }

  /** Creates a write that needs no read, and a lease only for the given expiry. */
  private <R extends @Nullable Object> KeyWrite<R> writing(
      RequestOp operation, Expiry expiry, Steps<R> steps) {
    return new KeyWrite<>(
        requests,
        key,
        operation instanceof PutRequest put ? put.value().length() : 0,
        expiry instanceof Expiry.After(Duration timeToLive) ? timeToLive : null,
        steps);
  }

  /** Puts a value if the key is absent. The result is the existing value or null. */
  public KeyWrite<@Nullable T> putIfAbsent(T value, Expiry expiry) {
    PutRequest put = putting(value);
    return writing(put, expiry, attempt(null, put, expiry))
        .<@Nullable T>as(response -> response.succeeded() ? null : value(pair(response)));
  }

  /** Gives the key a time to live without sending its value. The result is whether it exists. */
  public KeyWrite<Boolean> setTimeToLive(Duration timeToLive) {
    return putIf(List.of(exists()), moving(), timeToLive, List.of()).as(TxnResponse::succeeded);
  }

  /** Adds to a number, which gets a time to live unless it has one, and returns the sum. */
  public long add(long delta, Duration timeToLive) {
    long deadlineNanos = requests.cluster().deadlineNanos();
    PutRequest first = PutRequest.of(key, Bytes.utf8(Long.toString(delta)));
    List<RequestOp> addIfExpiring =
        List.of(
            new TxnRequest(
                List.of(Compare.of(key, Compare.Target.LEASE, Compare.Relation.NOT_EQUAL, 0)),
                List.of(new AddRequest(key, delta)),
                List.of(RangeRequest.of(key))));
    while (true) {
      TxnResponse created =
          putIf(List.of(Compare.absent(key)), first, timeToLive, addIfExpiring).await();
      if (created.succeeded()) {
        return delta;
      }
      TxnResponse added = created.responses().getFirst().as(TxnResponse.class);
      if (added.succeeded()) {
        return added.responses().getFirst().as(AddResponse.class).sum();
      }
      try {
        long _ = sum(pair(added), delta);
      } catch (KvException impossible) {
        throw Failures.convert(impossible, ErrorContext.of(key));
      }
      requests.cluster().rejectConflictAfter(deadlineNanos, key);
      // One write cannot both add to a key and change its lease, and a conditional put of the sum
      // would lose for as long as others keep adding.
      Compare isPermanent = Compare.of(key, Compare.Target.LEASE, Compare.Relation.EQUAL, 0);
      putIf(List.of(exists(), isPermanent), moving(), timeToLive, List.of()).await();
    }
  }

  /**
   * Adds to the number of a pair, or to 0 for null, as the store does for an {@link AddRequest}.
   *
   * @throws KvException if the sum overflows, or the value is not a number
   */
  public static long sum(@Nullable KeyValue pair, long delta) {
    try {
      return Math.addExact(pair == null ? 0 : Long.parseLong(pair.value().utf8()), delta);
    } catch (ArithmeticException | NumberFormatException impossible) {
      throw new KvException(KvError.NO_SUM);
    }
  }

  /** Returns a put that changes only the lease. */
  private PutRequest moving() {
    return new PutRequest(key, Bytes.EMPTY, 0, false, /* ignoreValue= */ true, false);
  }

  private KeyWrite<TxnResponse> putIf(
      List<Compare> conditions, PutRequest put, Duration timeToLive, List<RequestOp> otherwise) {
    Expiry expiry = new Expiry.After(timeToLive);
    Function<RequestOp, Steps<TxnResponse>> write =
        op -> requests.write(new TxnRequest(conditions, List.of(op), otherwise), TxnResponse.class);
    return writing(put, expiry, expiring(put, expiry, write));
  }

  private Compare exists() {
    return Compare.of(key, Compare.Target.VERSION, Compare.Relation.GREATER, 0);
  }

  /** Reads the time until the key expires, which is empty if it is absent or permanent. */
  public Optional<Duration> timeToLive() {
    Requests cluster = requests.cluster();
    // The lease may end between the two reads because the key has moved to another one.
    for (long ended = 0; ; ) {
      // The value is not needed, but etcd may omit the lease from a read without values.
      KeyValue pair = first(cluster.range(RangeRequest.of(key)).await());
      if (pair == null || pair.lease() == 0) {
        return Optional.empty();
      }
      long seconds =
          cluster
              .reading(() -> cluster.backend().timeToLive(pair.lease()))
              .about(RangeRequest.of(key))
              .await();
      if (seconds >= 0 || pair.lease() == ended) {
        return Optional.of(Duration.ofSeconds(Math.max(0, seconds)));
      }
      ended = pair.lease();
    }
  }

  /** Puts a value if the key exists. The result is the previous value or null. */
  public KeyWrite<@Nullable T> replace(T value, Expiry expiry) {
    return exchange(putting(value), /* creates= */ false, expiry);
  }

  /** Puts a value, or deletes the key for null. The result is the previous value or null. */
  public KeyWrite<@Nullable T> getAndSet(@Nullable T value) {
    return exchange(change(value), /* creates= */ value != null, Expiry.NEVER);
  }

  /** Decodes the previous value before the write, so that a failure to do so destroys nothing. */
  private KeyWrite<@Nullable T> exchange(RequestOp change, boolean creates, Expiry expiry) {
    Steps<@Nullable T> careful =
        this.<@Nullable T>modify(
            pair -> new Update<@Nullable T>(pair != null || creates ? change : null, value(pair)),
            expiry);
    // Without contention, a local read and one write are enough. A stale pair only fails the
    // write's condition, but is no reason to give up without writing.
    Function<RangeResponse, Steps<@Nullable T>> optimistic =
        found -> {
          KeyValue guess = first(found);
          T previous = guess == null ? null : decodeOrNull(codec, guess);
          if (guess == null ? !creates : previous == null) {
            return careful;
          }
          return attempt(guess, change, expiry)
              .<@Nullable T>then(response -> {
                if (response.succeeded()) {
                  return Steps.<@Nullable T>done(previous);
                }
                return change instanceof PutRequest put
                        && expiry instanceof Expiry.Never
                        && (value(pair(response)) != null || creates)
                    ? overwrite(put, creates)
                    : careful;
              });
        };
    return this.<@Nullable T>writing(
        change, requests.guess(RangeRequest.of(key)).<@Nullable T>then(optimistic));
  }

  /**
   * Puts a value whatever the key holds by then, because a conditional write of a busy key could
   * lose for as long as others keep writing. The result is the previous value or null.
   */
  private Steps<@Nullable T> overwrite(PutRequest put, boolean creates) {
    var request =
        new TxnRequest(
            creates ? List.of() : List.of(exists()), List.of(put.withPrevKv()), List.of());
    return requests
        .write(request, TxnResponse.class)
        .<@Nullable T>as(response -> {
          KeyValue replaced =
              response.succeeded()
                  ? response.responses().getFirst().as(PutResponse.class).prevKv()
                  : null;
          try {
            return value(replaced);
          } catch (Throwable undecodable) {
            throw new UnknownOutcomeException(
                "the write has replaced a value that cannot be decoded: "
                    + undecodable.getMessage(),
                undecodable);
          }
        });
  }

  /** Decodes the value of a pair, or returns null if that fails in any way. */
  public static <T> @Nullable T decodeOrNull(Codec<T> codec, KeyValue pair) {
    try {
      return decode(codec, pair);
    } catch (Throwable undecodable) {
      return null;
    }
  }

  private <R> Steps<R> expiring(
      PutRequest put, Expiry expiry, Function<RequestOp, Steps<R>> write) {
    return expiry instanceof Expiry.After(Duration timeToLive)
        ? requests
            .cluster()
            .expiryLeases()
            .use(
                requests,
                timeToLive,
                granted -> granted.about(put).then(timer -> write.apply(timer.attach(put))))
        : write.apply(put);
  }

  /** Deletes the key. The result is whether it existed. */
  public KeyWrite<Boolean> delete() {
    return write(DeleteRangeRequest.of(key), DeleteRangeResponse.class)
        .as(response -> response.deleted() > 0);
  }

  /**
   * Replaces the value if it is stored as the expected one. Null means absent in both arguments.
   */
  public KeyWrite<Boolean> compareAndSet(@Nullable T expected, @Nullable T update, Expiry expiry) {
    if (expected == null) {
      return replaceIf(Objects::isNull, update, expiry);
    }
    // Decoding and encoding both sides removes differences such as another client's whitespace.
    Bytes wanted = encode(codec, codec.decode(codec.encode(expected)));
    return replaceIf(value -> value != null && encode(codec, value).equals(wanted), update, expiry);
  }

  /** Replaces the value if it passes a test. Null means absent in both directions. */
  public KeyWrite<Boolean> replaceIf(
      Predicate<@Nullable T> test, @Nullable T update, Expiry expiry) {
    RequestOp change = change(update);
    Update<Boolean> passed = new Update<>(change, true);
    return writing(
        change,
        modify(pair -> test.test(value(pair)) ? passed : new Update<>(null, false), expiry));
  }

  /** Replaces the value with the result of a function. Null means absent in both directions. */
  public @Nullable T compute(UnaryOperator<@Nullable T> function, Expiry expiry) {
    Objects.requireNonNull(function, "function");
    Function<@Nullable KeyValue, Update<@Nullable T>> decision =
        pair -> {
          T next =
              RetriedCode.<@Nullable T>call(
                  "the function of compute", () -> function.apply(value(pair)));
          return new Update<@Nullable T>(next == null && pair == null ? null : change(next), next);
        };
    return new KeyWrite<@Nullable T>(
            requests, key, 0, null, this.<@Nullable T>modify(decision, expiry))
        .await();
  }

  /** Applies the update that a function derives from the pair, and repeats after a conflict. */
  private <R extends @Nullable Object> Steps<R> modify(
      Function<@Nullable KeyValue, Update<R>> decision, Expiry expiry) {
    return Steps.deferred(() -> {
      if (requests instanceof Requests) {
        // The wait for a permit would come before the check of the first read.
        RetriedCode.check();
      }
      long deadlineNanos = requests.cluster().deadlineNanos();
      return requests
          .acquirePermit(key)
          .then(permit ->
              Steps.deferred(() ->
                      requests
                          .range(RangeRequest.of(key))
                          .then(found ->
                              retry(first(found), decision, expiry, permit, deadlineNanos)))
                  .andFinally(permit::close));
    });
  }

  private <R extends @Nullable Object> Steps<R> retry(
      @Nullable KeyValue pair,
      Function<@Nullable KeyValue, Update<R>> decision,
      Expiry expiry,
      ContentionBackoff.Permit permit,
      long deadlineNanos) {
    Update<R> update = decision.apply(pair);
    RequestOp change = update.change();
    if (change == null) {
      permit.declined();
      return Steps.done(update.result());
    }
    return attempt(pair, change, expiry)
        .then(response -> {
          if (response.succeeded()) {
            return change instanceof PutRequest && requests instanceof Requests
                ? permit.won(key, pair).as(same -> update.result())
                : Steps.done(update.result());
          }
          return permit
              .lost(key)
              .then(same -> {
                requests.cluster().rejectConflictAfter(deadlineNanos, key);
                return retry(pair(response), decision, expiry, permit, deadlineNanos);
              });
        });
  }

  private Steps<TxnResponse> attempt(@Nullable KeyValue pair, RequestOp change, Expiry expiry) {
    Function<RequestOp, Steps<TxnResponse>> write =
        operation -> requests.write(ifUnchanged(pair, operation), TxnResponse.class);
    if (!(change instanceof PutRequest put)) {
      return write.apply(change);
    }
    boolean keepsLease = expiry instanceof Expiry.Unchanged && pair != null && pair.lease() != 0;
    return expiring(keepsLease ? put.keepingLease() : put, expiry, write);
  }

  private TxnRequest ifUnchanged(@Nullable KeyValue pair, RequestOp change) {
    Compare condition =
        pair == null ? Compare.absent(key) : Compare.unchanged(key, pair.modRevision());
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

  /**
   * Compares an argument with a decoded value where the JDK specifies {@code equals}. The JDK's
   * collections also match the identical object, which for a stored copy means identical bytes.
   */
  @SuppressWarnings("unchecked") // The candidate has the class of a T.
  public static <T> boolean matches(Codec<T> codec, Object candidate, @Nullable T value) {
    try {
      return value != null
          && (candidate.equals(value)
              || (value.getClass().isInstance(candidate)
                  && encode(codec, (T) candidate).equals(encode(codec, value))));
    } catch (ClassCastException | CodecException foreign) {
      return false;
    }
  }

  /**
   * Decodes the value of a pair.
   *
   * @throws CodecException for any exception of the codec, so that no caller takes it for the
   *     failure of a request
   */
  public static <T> T decode(Codec<T> codec, KeyValue pair) {
    try {
      return Objects.requireNonNull(codec.decode(pair.value().toArray()), "the result is null");
    } catch (Exception e) {
      String reason = e instanceof CodecException ? e.getMessage() : e.toString();
      throw new CodecException("the value of " + ErrorContext.entry(pair) + ": " + reason, e);
    }
  }

  /** Decodes the part of a pair's key that follows a prefix. */
  @SuppressWarnings("UnusedException") // The codec's exception may quote the key.
  public static <T> T decodeKey(Codec<T> codec, KeyValue pair, Bytes prefix) {
    try {
      return codec.decode(pair.key().slice(prefix.length(), pair.key().length()).toArray());
    } catch (Exception e) {
      throw new CodecException("the key of " + ErrorContext.entry(pair) + " cannot be decoded");
    }
  }
}
