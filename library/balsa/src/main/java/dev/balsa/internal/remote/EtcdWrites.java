package dev.balsa.internal.remote;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.remote.TransportException.Kind;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.LeaseGrantResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.responses.TxnResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends writes to etcd, which cannot detect duplicates. A write is therefore never resent if it may
 * have been applied.
 *
 * <p>Such a write could still be delayed in the network or in a server, and take effect after later
 * ones. To prevent that, each write is a transaction that compares the revision of the client's
 * <em>epoch key</em>, and the client rewrites that key after an unknown outcome. The key has a
 * lease so that it does not outlive the client. That lease is never renewed: when it expires, the
 * next write fails its comparison, and is sent again in a new epoch.
 */
final class EtcdWrites implements Writes {
  private static final int EPOCH_TTL_SECONDS = 300;

  private final FailoverConnection connection;
  private final EventLoop loop;
  private final Bytes epochKey;
  private final WriteSequencer order;
  private final QueueEnds heads = new QueueEnds();
  private final QueueEnds tails = new QueueEnds();

  /** The revision at which the epoch key was last written. */
  private final Lazy<Long> epoch;

  private long epochLease;
  private boolean isRetired;

  EtcdWrites(FailoverConnection connection, EventLoop loop, Bytes epochKey) {
    this.connection = connection;
    this.loop = loop;
    this.epochKey = epochKey;
    this.order = new WriteSequencer(loop);
    this.epoch = new Lazy<>(loop, this::startEpoch);
  }

  @Override
  public CompletableFuture<Response> write(Request request, Bytes encoded, Caller caller) {
    return order.run(
        request,
        () -> {
          CompletableFuture<Response> result = new CompletableFuture<>();
          CompareAndSwap emulation = CompareAndSwap.of(request, heads, tails);
          if (emulation == null) {
            send(request, caller, 0, result);
          } else {
            emulate(emulation, caller, 0, result);
          }
          return result;
        });
  }

  private void emulate(
      CompareAndSwap emulation, Caller caller, int conflicts, CompletableFuture<Response> end) {
    if (caller.deadline().hasExpired()) {
      end.completeExceptionally(conflicts == 0 ? queuedTooLong() : conflict(conflicts));
      return;
    }
    Runnable again = () -> emulate(emulation, caller, conflicts + 1, end);
    TxnRequest read = emulation.read();
    loop.when(
        connection
            .retry((transport, millis) -> transport.call(read, millis), caller.deadline())
            .thenApply(state -> emulation.plan(state.as(TxnResponse.class))),
        plan -> {
          switch (plan) {
            case CompareAndSwap.Done(Response response) -> end.complete(response);
            case CompareAndSwap.ReadAgain() -> emulate(emulation, caller, conflicts, end);
            case CompareAndSwap.Swap swap -> {
              CompletableFuture<Response> swapped = new CompletableFuture<>();
              send(swap.txn(), caller, 0, swapped);
              loop.when(
                  swapped.thenApply(TxnResponse.class::cast),
                  response -> {
                    if (response.succeeded()) {
                      end.complete(swap.response().apply(response));
                    } else {
                      loop.backOff(conflicts, again);
                    }
                  },
                  end::completeExceptionally);
            }
          }
        },
        end::completeExceptionally);
  }

  private void send(Request request, Caller caller, int attempts, CompletableFuture<Response> end) {
    if (caller.deadline().hasExpired() || isRetired) {
      end.completeExceptionally(isRetired ? replaced() : queuedTooLong());
      return;
    }
    epoch.get(
        caller.deadline(),
        revision -> sendInEpoch(request, revision, caller, attempts, end),
        end::completeExceptionally);
  }

  private void sendInEpoch(
      Request request,
      long revision,
      Caller caller,
      int attempts,
      CompletableFuture<Response> end) {
    if (caller.isWithdrawn().getAsBoolean()) {
      end.completeExceptionally(
          new RejectedException(RejectedException.Reason.INTERRUPTED, "the write was canceled"));
      return;
    }
    // Leases cannot be part of a transaction. A delayed grant only creates a lease without keys.
    Request guarded =
        request instanceof RequestOp op
            ? new TxnRequest(List.of(Compare.unchanged(epochKey, revision)), List.of(op), List.of())
            : request;
    // A timeout that is too short would turn a late write into an unknown outcome.
    int timeoutMillis =
        Math.max(
            FailoverConnection.remainingMillis(caller.deadline()), connection.timeoutMillis() / 4);
    loop.when(
        connection.attempt((transport, millis) -> transport.call(guarded, millis), timeoutMillis),
        response -> {
          if (!(response instanceof TxnResponse txn)) {
            end.complete(response);
          } else if (txn.succeeded()) {
            end.complete(withRevision(txn.responses().getFirst(), txn.revision()));
          } else {
            epoch.invalidate(revision);
            send(request, caller, attempts, end);
          }
        },
        failure -> {
          Kind kind = FailoverConnection.kind(failure);
          if (FailoverConnection.isAmbiguous(failure)) {
            fence(revision, () -> end.completeExceptionally(FailoverConnection.unknown(failure)));
          } else if (request instanceof RequestOp && is(failure, KvError.NO_SPACE)) {
            // etcd applies the write that exceeds its quota, and then reports this error.
            end.completeExceptionally(FailoverConnection.unknown(failure));
          } else if (kind == Kind.NOT_SENT || kind == Kind.OVERLOADED) {
            loop.backOff(
                attempts,
                () -> {
                  if (caller.deadline().hasExpired()) {
                    end.completeExceptionally(FailoverConnection.rejected(failure));
                  } else {
                    send(request, caller, attempts + 1, end);
                  }
                });
          } else {
            end.completeExceptionally(FailoverConnection.rejected(failure));
          }
        });
  }

  /**
   * Ends an epoch. The action waits for one try at starting the next epoch, so that a read after an
   * unknown outcome is conclusive whenever the cluster is reachable.
   */
  private void fence(long revision, Runnable action) {
    epoch.invalidate(revision);
    epoch.get(connection.deadline(0), next -> action.run(), failure -> action.run());
  }

  /** Restores the revision, which etcd omits from the response to a nested transaction. */
  private static ResponseOp withRevision(ResponseOp response, long revision) {
    return response instanceof TxnResponse txn
        ? new TxnResponse(
            revision,
            txn.succeeded(),
            txn.responses().stream().map(each -> withRevision(each, revision)).toList())
        : response;
  }

  private CompletableFuture<Long> startEpoch() {
    Deadline deadline = connection.deadline(connection.attemptMillis());
    CompletableFuture<Long> written =
        epochLease == 0
            ? writeEpochWithNewLease(deadline)
            : writeEpoch(deadline)
                .exceptionallyCompose(failure ->
                    is(EventLoop.cause(failure), KvError.LEASE_NOT_FOUND)
                        ? writeEpochWithNewLease(deadline)
                        : CompletableFuture.failedFuture(failure));
    return written.exceptionally(thrown -> {
      RuntimeException failure = EventLoop.cause(thrown);
      throw is(failure, KvError.PERMISSION_DENIED) ? denied(failure) : failure;
    });
  }

  private CompletableFuture<Long> writeEpochWithNewLease(Deadline deadline) {
    var grant = new LeaseGrantRequest(0, EPOCH_TTL_SECONDS);
    return connection
        .retry((transport, millis) -> transport.call(grant, millis), deadline)
        .thenCompose(granted -> {
          epochLease = granted.as(LeaseGrantResponse.class).id();
          return writeEpoch(deadline);
        });
  }

  /** A delayed duplicate of this write is harmless, because it only ends another epoch. */
  private CompletableFuture<Long> writeEpoch(Deadline deadline) {
    PutRequest put = PutRequest.of(epochKey, Bytes.EMPTY).withLease(epochLease);
    return connection
        .retry((transport, millis) -> transport.call(put, millis), deadline)
        .thenApply(response -> response.as(PutResponse.class).revision());
  }

  static boolean is(RuntimeException failure, KvError error) {
    return failure instanceof KvException rejected && rejected.error() == error;
  }

  private RejectedException denied(RuntimeException failure) {
    return new RejectedException(
        RejectedException.Reason.PERMISSION_DENIED,
        "permission denied for the key "
            + epochKey.utf8()
            + ", which guards every write to etcd; grant the client's role readwrite permission"
            + " on the prefix /lease/",
        failure);
  }

  /** Rejects the writes that have not been sent, which those of a successor could overtake. */
  void retire() {
    isRetired = true;
  }

  static RejectedException replaced() {
    return new RejectedException(
        RejectedException.Reason.UNAVAILABLE,
        "the cluster was replaced before the write was sent to it; it is safe to retry");
  }

  private RejectedException queuedTooLong() {
    return new RejectedException(
        RejectedException.Reason.UNAVAILABLE,
        "the write could not be sent within "
            + connection.timeoutMillis()
            + " ms, because the cluster is slow or earlier writes to its keys are pending; it is"
            + " safe to retry");
  }

  private static RejectedException conflict(int conflicts) {
    return new RejectedException(
        RejectedException.Reason.CONFLICT,
        "the write lost to concurrent writes " + conflicts + " times; it is safe to retry");
  }

  @Override
  public CompletableFuture<Bytes> apply(String machine, Bytes command) {
    return CompletableFuture.failedFuture(
        new RejectedException(
            RejectedException.Reason.UNSUPPORTED,
            "cannot send a command to the state machine \""
                + machine
                + "\", because the server is etcd; connect to Balsa members that embed it"));
  }

  @Override
  public CompletableFuture<?> close() {
    var revoke = new LeaseRevokeRequest(epochLease);
    return epochLease == 0
        ? CompletableFuture.completedFuture(true)
        : connection.attempt(
            (transport, millis) -> transport.call(revoke, millis), connection.attemptMillis());
  }
}
