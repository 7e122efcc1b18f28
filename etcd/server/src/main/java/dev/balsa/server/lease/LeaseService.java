package dev.balsa.server.lease;

import com.google.protobuf.Message;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.LeaseGrantResponse;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseLeasesRequest;
import dev.balsa.etcd.rpc.LeaseLeasesResponse;
import dev.balsa.etcd.rpc.LeaseRevokeRequest;
import dev.balsa.etcd.rpc.LeaseRevokeResponse;
import dev.balsa.etcd.rpc.LeaseStatus;
import dev.balsa.etcd.rpc.LeaseTimeToLiveRequest;
import dev.balsa.etcd.rpc.LeaseTimeToLiveResponse;
import dev.balsa.kv.Lease;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.responses.RevisionResponse;
import dev.balsa.server.limits.Reservation;
import dev.balsa.server.limits.ResponseBudget;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.Protos;
import dev.balsa.server.rpc.ReplyBudget;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.rpc.WorkerPool;
import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** etcd's Lease service. Any member can serve all of its methods. Thread-safe. */
public final class LeaseService {
  /** Limits how long one renewal entry occupies the applier. */
  private static final int RENEWALS_PER_ENTRY_MAX = 4096;

  /** An upper bound on the size of a lease ID plus its share of the command header. */
  private static final int ID_BYTES = 32;

  private static final int LEASES_PER_PAUSE_MILLI = 2000;
  private static final int PAUSE_MILLIS_MAX = 50;

  private final ServedMember member;
  private final StoreAccess store;
  private final ReplyBudget replies;
  private final WorkerPool workers;
  private final long ttlSecondsMin;
  private final int renewalsPerEntry;
  private final Map<EventExecutor, RenewalQueue> renewals = new ConcurrentHashMap<>();

  public LeaseService(
      ServedMember member, StoreAccess store, WorkerPool workers, ReplyBudget replies) {
    this.member = member;
    this.replies = replies;
    this.store = store;
    this.workers = workers;
    // As in etcd: one and a half election timeouts, rounded up.
    ttlSecondsMin =
        Math.ceilDiv(3L * member.node().settings().consensus().electionTimeoutMillis(), 2000);
    renewalsPerEntry =
        Math.min(RENEWALS_PER_ENTRY_MAX, member.limits().commandBytesMax() / ID_BYTES);
  }

  public void addTo(MethodTable methods) {
    methods.add("Lease/LeaseGrant", LeaseGrantRequest.getDefaultInstance(), this::grant);
    methods.add("Lease/LeaseRevoke", LeaseRevokeRequest.getDefaultInstance(), this::revoke);
    methods.addBidirectional(
        "Lease/LeaseKeepAlive", LeaseKeepAliveRequest.getDefaultInstance(), this::keepAlive);
    methods.add(
        "Lease/LeaseTimeToLive",
        LeaseTimeToLiveRequest.getDefaultInstance(),
        (call, request) -> read(call, request.getKeys(), view -> timeToLive(request, view)));
    methods.add(
        "Lease/LeaseLeases",
        LeaseLeasesRequest.getDefaultInstance(),
        (call, request) -> read(call, true, this::leases));
  }

  private void grant(Call call, LeaseGrantRequest request) {
    store.propose(
        call,
        new dev.balsa.kv.requests.LeaseGrantRequest(
            request.getID(), Math.max(request.getTTL(), ttlSecondsMin)),
        dev.balsa.kv.responses.LeaseGrantResponse.class,
        lease ->
            call.respond(
                LeaseGrantResponse.newBuilder()
                    .setHeader(store.header(lease.revision()))
                    .setID(lease.id())
                    .setTTL(lease.ttlSeconds())
                    .build()));
  }

  private void revoke(Call call, LeaseRevokeRequest request) {
    store.propose(
        call,
        new dev.balsa.kv.requests.LeaseRevokeRequest(request.getID()),
        RevisionResponse.class,
        done ->
            call.respond(
                LeaseRevokeResponse.newBuilder().setHeader(store.header(done.revision())).build()));
  }

  private KeepAliveCall keepAlive(Call call) {
    RenewalQueue queue = renewals.computeIfAbsent(call.executor(), this::newQueue);
    KeepAliveCall stream = new KeepAliveCall(call, store, queue);
    call.onEnd(() -> queue.cancel(stream));
    return stream;
  }

  private RenewalQueue newQueue(EventExecutor loop) {
    return new RenewalQueue(
        (request, caller) -> store.renew(loop, request, caller),
        loop,
        task -> pause(loop, task),
        renewalsPerEntry);
  }

  /**
   * Delays the next batch. Otherwise, with many leases and a fast disk, every member would sync
   * thousands of tiny entries per second.
   */
  private void pause(EventExecutor loop, Runnable then) {
    int millis = member.store().view().leases().size() / LEASES_PER_PAUSE_MILLI;
    loop.schedule(then, Math.min(millis, PAUSE_MILLIS_MAX), TimeUnit.MILLISECONDS);
  }

  private void read(Call call, boolean mayBeLarge, Function<StoreView, Message> responder) {
    store.view(
        call,
        false,
        view -> {
          if (mayBeLarge) {
            respondLarge(call, replies.newReservation(call), () -> responder.apply(view));
          } else {
            call.respond(responder.apply(view));
          }
        });
  }

  /**
   * Builds and sends a large response. A call that must wait for memory drops it and rebuilds it
   * afterward.
   */
  private void respondLarge(Call call, Reservation reservation, Supplier<Message> responder) {
    Runnable work =
        () -> {
          Message message = responder.get();
          int bytes = message.getSerializedSize();
          if (bytes <= ResponseBudget.LARGE_BYTES
              || replies.reserve(
                  call, reservation, bytes, () -> respondLarge(call, reservation, responder))) {
            call.respond(message);
          }
        };
    workers.run(call, () -> call.run(work));
  }

  private Message timeToLive(LeaseTimeToLiveRequest request, StoreView view) {
    LeaseTimeToLiveResponse.Builder response =
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(store.header(view.revision()))
            .setID(request.getID());
    Lease lease = view.leases().get(request.getID());
    if (lease == null) {
      return response.setTTL(-1).build();
    }
    if (request.getKeys()) {
      view.leases().keys(lease.id()).forEach(key -> response.addKeys(Protos.bytes(key)));
    }
    return response
        .setTTL(lease.remainingSeconds(view.logTimeMillis()))
        .setGrantedTTL(lease.ttlSeconds())
        .build();
  }

  private Message leases(StoreView view) {
    LeaseLeasesResponse.Builder response =
        LeaseLeasesResponse.newBuilder().setHeader(store.header(view.revision()));
    view.leases()
        .all()
        .forEach(lease -> response.addLeases(LeaseStatus.newBuilder().setID(lease.id())));
    return response.build();
  }
}
