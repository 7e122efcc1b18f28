package dev.balsa.internal.registration;

import static dev.balsa.kv.requests.Compare.Relation.EQUAL;

import dev.balsa.core.Bytes;
import dev.balsa.internal.holds.GrantedLease;
import dev.balsa.internal.holds.LeasedKey;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.Steps;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One key of a {@link RegisteredKeys}, and the writes that bring it to its intended state. Only the
 * current task of that object sends them. A method that sends a write returns the steps that await
 * the response. Their result is whether the key needs another write now, and they throw if this one
 * has to be retried.
 */
final class RegisteredKey {
  /*
   * Every write is conditional on the state of the store, so it can be repeated after any failure,
   * and a stale watch can only cause a write that does nothing. A hold starts only with a put that
   * is known to have succeeded, so no two holds have the same token. That put creates the key, or
   * moves it from a lease that this instance has lost, so that readers never miss it. A key that an
   * earlier hold could still match is deleted first: one without a lease, and one whose hold has
   * ended on the current lease.
   */

  /** What the last response has shown, which decides the next write while there is no hold. */
  private enum State {
    /** The key may be absent, so the next write tries to create it, and otherwise reads it. */
    UNKNOWN,
    /** The key has got a hold on its only lease. */
    HELD,
    /** The pair that was found has one of the leases, and no hold on the current one. */
    MOVABLE,
    /** The pair that was found has no lease. */
    PERMANENT
  }

  final RegisteredKeys map;
  final Bytes key;

  /** The open registrations, oldest first. Guarded by the map. */
  final Deque<KeyRegistration<?>> registrations = new ArrayDeque<>(1);

  /** See {@link RegisteredKeys#schedule}. Guarded by the map. */
  CompletableFuture<Boolean> settled = CompletableFuture.completedFuture(true);

  private State state = State.UNKNOWN;

  /** The revision of the pair that was found. */
  private long foundRevision;

  /** This instance's leases that the key may have, oldest first. None of them is revoked. */
  private volatile List<GrantedLease> leases = List.of();

  RegisteredKey(RegisteredKeys map, Bytes key) {
    this.map = map;
    this.key = key;
  }

  /** Returns the registration whose value the key should have, or null if it should be absent. */
  @Nullable KeyRegistration<?> owner() {
    synchronized (map) {
      return registrations.peekFirst();
    }
  }

  /** Returns whether the key may exist with a lease that this instance still renews. */
  boolean mayExist() {
    return leases.stream().anyMatch(lease -> lease.lossReason() == null);
  }

  /** Returns whether a change that the watch has reported may call for a write. */
  boolean needsWriteAfter(@Nullable KeyValue pair) {
    KeyRegistration<?> owner = owner();
    List<GrantedLease> own = leases;
    if (owner == null || pair == null || pair.lease() == 0) {
      return owner != null;
    }
    return !own.isEmpty()
        && (pair.lease() != own.getLast().id() || !pair.value().equals(owner.value()));
  }

  private void setLeases(List<GrantedLease> next) {
    next.forEach(GrantedLease::addEntry);
    leases.forEach(GrantedLease::removeEntry);
    leases = next;
  }

  Steps<Boolean> sendDeletion() {
    // A lease that is no longer renewed takes the key with it.
    Steps<?> deletion = mayExist() ? delete(has(leases.getLast())) : Steps.done(true);
    return deletion.as(_ -> {
      state = State.UNKNOWN;
      setLeases(List.of());
      return false;
    });
  }

  Steps<Boolean> sendWrite(KeyRegistration<?> owner, Supplier<GrantedLease> current) {
    List<GrantedLease> earlier = leases;
    Steps<Boolean> response;
    try {
      response = sendWrite(owner, current.get());
    } catch (RuntimeException noLease) {
      return Steps.deferred(() -> failed(owner, noLease));
    }
    return response.ifRejected(rejected -> {
      setLeases(earlier);
      return failed(owner, rejected);
    });
  }

  private static Steps<Boolean> failed(KeyRegistration<?> owner, RuntimeException failure) {
    owner.endOrThrow(failure);
    return Steps.done(false);
  }

  private Steps<Boolean> sendWrite(KeyRegistration<?> owner, GrantedLease lease) {
    PutRequest put = PutRequest.of(key, owner.value()).withLease(lease.id());
    LeasedKey hold = owner.validHold();
    if (hold != null) {
      List<Compare> isIntact = List.of(has(lease), Compare.ofValue(key, EQUAL, put.value()));
      return send(lease, when(hold.exists(), new TxnRequest(isIntact, List.of(), List.of(put))))
          .as(response -> {
            if (!response.succeeded()) {
              hold.onDeleted();
            }
            return false;
          });
    }
    return switch (state) {
      case UNKNOWN -> claim(owner, lease, put, Compare.absent(key));
      case HELD ->
          leases.contains(lease)
              ? delete(has(lease))
              : claim(owner, lease, put, has(leases.getLast()));
      case MOVABLE -> claim(owner, lease, put, Compare.unchanged(key, foundRevision));
      case PERMANENT -> delete(Compare.unchanged(key, foundRevision));
    };
  }

  private Steps<Boolean> delete(Compare condition) {
    return send(when(condition, DeleteRangeRequest.of(key)))
        .as(_ -> {
          state = State.UNKNOWN;
          return true;
        });
  }

  /** Puts the key and starts a hold, or else finds out why the condition has failed. */
  private Steps<Boolean> claim(
      KeyRegistration<?> owner, GrantedLease lease, PutRequest put, Compare condition) {
    state = State.UNKNOWN;
    setLeases(Stream.concat(leases.stream(), Stream.of(lease)).distinct().toList());
    // The value is not needed, but etcd may omit the lease from a read without values.
    RangeRequest read = RangeRequest.of(key);
    return send(
            lease,
            new TxnRequest(List.of(condition), List.of(put, read.withoutValues()), List.of(read)))
        .as(response -> {
          if (!response.succeeded()) {
            return onFound(KeyHandle.first(RecipeContext.range(response, 0)));
          }
          KeyValue written = KeyHandle.first(RecipeContext.range(response, 1));
          startHold(owner, lease, Objects.requireNonNull(written));
          return false;
        });
  }

  private void startHold(KeyRegistration<?> owner, GrantedLease lease, KeyValue written) {
    state = State.HELD;
    setLeases(List.of(lease));
    LeasedKey hold = new RegisteredHold(this, lease, written);
    hold.watch();
    hold.admit();
    owner.setHold(hold);
    hold.whenLost(() -> {
      var _ = map.schedule(this);
    });
  }

  /** Returns whether the key can be had, or else has to wait for another owner. */
  private boolean onFound(@Nullable KeyValue pair) {
    if (pair != null && leases.stream().anyMatch(lease -> lease.id() == pair.lease())) {
      state = State.MOVABLE;
      foundRevision = pair.modRevision();
      return true;
    }
    setLeases(List.of());
    if (pair != null && pair.lease() == 0) {
      state = State.PERMANENT;
      foundRevision = pair.modRevision();
    }
    return pair == null || state == State.PERMANENT;
  }

  Compare has(GrantedLease lease) {
    return Compare.of(key, Compare.Target.LEASE, EQUAL, lease.id());
  }

  private static TxnRequest when(Compare condition, RequestOp write) {
    return new TxnRequest(List.of(condition), List.of(write), List.of());
  }

  private Steps<TxnResponse> send(GrantedLease lease, TxnRequest request) {
    Steps<Response> response = send(request);
    return Steps.deferred(() -> Steps.done(lease.use(response::await).as(TxnResponse.class)));
  }

  private Steps<Response> send(TxnRequest request) {
    CompletableFuture<Response> response = map.context.requests().send(request, () -> false);
    return map.context.requests().result(() -> response).about(request);
  }
}
