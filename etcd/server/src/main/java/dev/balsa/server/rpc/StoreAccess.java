package dev.balsa.server.rpc;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.kv.Access;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.log.directory.Identity;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** The one way in which services write to the store and read it. Safe for use by many threads. */
public final class StoreAccess {
  private static final ApiError CORRUPT =
      ApiError.of(ApiError.DATA_LOSS, "etcdserver: corrupt cluster");

  private final ServedMember member;
  private final boolean witness;
  private final CompletableFuture<?> terminated;
  private final Map<Executor, RequestBatch> batches = new ConcurrentHashMap<>();
  private final LongAdder pending = new LongAdder();
  private final LongAdder failed = new LongAdder();

  public StoreAccess(ServedMember member) {
    this.member = member;
    this.witness = member.node().status().witness();
    this.terminated = member.node().terminated();
  }

  /**
   * Proposes a request of a call and goes on with its response, as by {@link Call#when}. An {@link
   * ErrorResponse} ends the call. A call may propose several requests, one after the other.
   *
   * @return the encoded response, which comes also if the call has ended meanwhile
   * @throws KvException if the request breaks a rule of the API or a limit
   * @throws ApiException if it changes keys or leases, and this member knows of a CORRUPT alarm
   */
  public <R extends Response> CompletableFuture<Bytes> propose(
      Call call, Request request, Class<R> type, Consumer<R> then) {
    Bytes command = Commands.encode(request, member.limits(), call.caller());
    refuseIfCorrupt(request);
    boolean first = call.propose();
    if (!first && !call.isOpen()) {
      return CompletableFuture.failedFuture(new CancellationException());
    }
    CompletableFuture<Bytes> result =
        counted(
            call.executor().inEventLoop()
                ? batch(call).propose(command)
                : member.node().propose(command));
    call.when(
        first ? result : result.exceptionally(StoreAccess::failedMidway),
        encoded -> {
          Response response = Commands.decodeResponse(encoded);
          if (response instanceof ErrorResponse refused) {
            call.refuse(ApiError.of(refused.error()));
          } else {
            then.accept(type.cast(response));
          }
        });
    return result;
  }

  private void refuseIfCorrupt(Request request) {
    for (Alarm alarm : member.store().view().alarms()) {
      if (alarm.type() == Alarm.Type.CORRUPT
          && (request instanceof RequestOp
              || request instanceof CompactionRequest
              || request instanceof LeaseGrantRequest
              || request instanceof LeaseRevokeRequest)) {
        throw new ApiException(CORRUPT);
      }
    }
  }

  /** The node's "not done" holds for the last request only, not for the call. */
  private static Bytes failedMidway(Throwable failure) {
    throw new ApiException(ApiError.of(failure));
  }

  /**
   * Proposes a request in the server's own name, such as the renewals of many calls. No permission
   * is checked.
   *
   * @return completes on a thread of the node, perhaps with an {@link ErrorResponse}
   * @throws KvException if the request breaks a rule of the API or a limit
   */
  public CompletableFuture<Response> propose(Request request) {
    return counted(member.node().propose(Commands.encode(request, member.limits())))
        .thenApply(Commands::decodeResponse);
  }

  /**
   * Goes on with a view of the store, as by {@link Call#when}.
   *
   * @param serializable whether this member's state will do; if not, the view holds every write
   *     that was answered before
   */
  public void view(Call call, boolean serializable, Consumer<StoreView> then) {
    Consumer<StoreView> checked =
        view -> {
          call.checkAccess(view);
          then.accept(view);
        };
    if (serializable) {
      call.when(localView(), checked);
    } else {
      call.onLoop(() -> batch(call).read((view, failure) -> call.resume(view, failure, checked)));
    }
  }

  /**
   * Views are immutable, and {@link CallGate} has waited for the state to load, so a local read
   * need not queue behind the applier. A node without a usable state supplies the error.
   */
  private CompletableFuture<StoreView> localView() {
    return witness || terminated.isDone()
        ? member.node().readLocal(member.store()::view)
        : CompletableFuture.completedFuture(member.store().view());
  }

  private RequestBatch batch(Call call) {
    return batches.computeIfAbsent(
        call.executor(), loop -> new RequestBatch(member.node(), member.store(), loop));
  }

  /**
   * Goes on with the state that decides about a rule: at once with this member's if the rule holds
   * there, else with the cluster's latest. A login or a grant may just have gone through another
   * member.
   *
   * @param rule throws a {@link KvException} to refuse; {@code then} has to check it again
   */
  public void access(
      Exchange exchange, Caller caller, Consumer<Access> rule, Consumer<Access> then) {
    Access local = access(caller);
    if (local.refusal(rule) == null) {
      then.accept(local);
    } else {
      latestAccess(exchange, caller, then);
    }
  }

  /** Throws a {@link KvException} if a long call has lost its permission. */
  public void checkAccess(Call call) {
    call.checkAccess(member.store().view());
  }

  /** A caller's permissions as this member knows them. */
  public Access access(Caller caller) {
    return new Access(member.store().view(), caller);
  }

  /** Goes on with a caller's permissions after a linearizable read. */
  public void latestAccess(Exchange exchange, Caller caller, Consumer<Access> then) {
    exchange.when(member.node().read(() -> access(caller)), then);
  }

  /** The header of an answer at this member's latest revision. */
  public ResponseHeader header() {
    return header(member.store().view().revision());
  }

  /** The header of an answer; revision 0 is left out. */
  public ResponseHeader header(long revision) {
    Identity identity = member.identity();
    return ResponseHeader.newBuilder()
        .setClusterId(identity.formedId())
        .setMemberId(identity.memberId())
        .setRevision(revision)
        .setRaftTerm(member.node().coreStatus().term())
        .build();
  }

  private CompletableFuture<Bytes> counted(CompletableFuture<Bytes> result) {
    pending.increment();

    result.whenComplete((response, failure) -> {
      pending.decrement();
      if (failure != null) {
        failed.increment();
      }
    });
    return result;
  }

  /** Proposals that wait for their result. */
  public long pendingProposals() {
    return pending.sum();
  }

  /** Proposals that have ended without a result. */
  public long failedProposals() {
    return failed.sum();
  }
}
