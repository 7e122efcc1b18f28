package dev.balsa.internal.remote;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.RequestObservers;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.log.AsyncLogger;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.agents.Quota;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The backend of a client. Thread-safe.
 *
 * <p>The first write selects the protocol: {@link SessionWrites} if the server has the {@code
 * balsa.Session} service, and otherwise {@link EtcdWrites}. It is selected again if the other kind
 * of cluster may have taken over. Reads, leases and watches use etcd's API in both cases.
 */
public final class RemoteBackend implements Backend {
  /** The maximum number of pending requests. Lease renewals do not count. */
  public static final int PENDING_REQUESTS_MAX = 100_000;

  /** The maximum total size of pending writes, in bytes. */
  public static final long PENDING_BYTES_MAX = 64L << 20;

  private static final System.Logger LOG = AsyncLogger.of(RemoteBackend.class);
  private static final long RELEASE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  private final ClientTransport transport;
  private final ApplicationThreads threads;
  private final RemoteSettings settings;
  private final Bytes leasePrefix;
  private final RequestObservers observers;
  private final EventLoop loop;
  private final FailoverConnection connection;
  private final RemoteWatches watches;
  private final Lazy<Writes> writes;
  private final Quota pendingRequests = new Quota(PENDING_REQUESTS_MAX);
  private final Quota pendingBytes = new Quota(PENDING_BYTES_MAX);
  private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

  /** Creates a backend that owns the transport. It sends no request until it is used. */
  public RemoteBackend(
      ClientTransport transport, ApplicationThreads threads, RemoteSettings settings) {
    this.transport = transport;
    this.threads = threads;
    this.settings = settings;
    this.leasePrefix =
        KeyLayout.inNamespace(settings.namespace(), KeyLayout.leases(threads.randomId()));
    this.observers = new RequestObservers(threads);
    this.loop = new EventLoop(threads);
    this.connection = new FailoverConnection(transport, threads, loop, settings);
    this.watches = new RemoteWatches(connection, loop);
    this.writes = new Lazy<>(loop, this::selectProtocol);
    connection.onClusterChange(this::clusterChanged);
  }

  private void clusterChanged() {
    watches.restored();
    // A session outlives a restore of Balsa, and finds out by itself if the new cluster is etcd.
    if (writes.peek() instanceof EtcdWrites former) {
      former.retire();
      writes.invalidate(former);
    }
  }

  /** Sends a write, and gives up the session if the server turns out to have no sessions. */
  private CompletableFuture<Response> write(
      Writes protocol, Request request, Bytes encoded, Writes.Caller caller) {
    return protocol
        .write(request, encoded, caller)
        .exceptionally(thrown -> {
          RuntimeException failure = EventLoop.cause(thrown);
          if (!(failure instanceof NotDone notDone)
              || stopped.isDone()
              || (notDone.reason() != NotDone.Reason.OLDER_MEMBER
                  && notDone.reason() != NotDone.Reason.STOPPED)) {
            throw failure;
          }
          loop.execute(() -> {
            if (protocol.equals(writes.peek())) {
              writes.invalidate(protocol);
              var _ = protocol.close();
            }
          });
          throw EtcdWrites.replaced();
        });
  }

  /** Returns one of the client's own keys, all of which have a lease. */
  private Bytes ownKey(String name) {
    return Bytes.utf8(leasePrefix.utf8() + name);
  }

  RequestObservers observers() {
    return observers;
  }

  private CompletableFuture<Writes> selectProtocol() {
    return connection
        .retry(ClientTransport::openSession, connection.deadline(connection.attemptMillis()))
        .handle((session, thrown) -> {
          if (stopped.isDone()) {
            throw connection.closed();
          }
          if (thrown == null) {
            return new SessionWrites(connection, loop, threads, session);
          }
          RuntimeException failure = EventLoop.cause(thrown);
          if (failure instanceof RejectedException rejected
              && rejected.reason() == RejectedException.Reason.UNSUPPORTED) {
            return etcdWrites();
          }
          throw failure;
        });
  }

  private Writes etcdWrites() {
    if (settings.requireExactlyOnce()) {
      throw new RejectedException(
          RejectedException.Reason.UNSUPPORTED,
          "the server is etcd, which cannot apply a resent write exactly once; connect to Balsa,"
              + " or remove requireExactlyOnce()");
    }
    LOG.log(
        System.Logger.Level.INFO,
        "the server is etcd: a write whose response is lost fails with UnknownOutcomeException,"
            + " isHeld() is advisory, and state machines are unavailable");
    return new EtcdWrites(connection, loop, ownKey("epoch"));
  }

  /** Starts a request on the event loop, unless too many are pending. */
  private <T> CompletableFuture<T> submit(
      int bytes, BiConsumer<Deadline, CompletableFuture<T>> request) {
    if (!pendingRequests.tryAcquire(1)) {
      return overloaded(PENDING_REQUESTS_MAX + " requests");
    }
    if (!pendingBytes.tryAcquire(bytes)) {
      pendingRequests.release(1);
      return overloaded(PENDING_BYTES_MAX + " bytes of writes");
    }
    Deadline deadline = connection.deadline(settings.requestTimeoutMillis());
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<T> released =
        result.whenComplete((response, failure) -> {
          pendingRequests.release(1);
          pendingBytes.release(bytes);
        });
    loop.execute(() -> {
      if (stopped.isDone()) {
        result.completeExceptionally(connection.closed());
      } else {
        request.accept(deadline, result);
      }
    });
    // Canceling a dependent stage would skip its action.
    return released.copy();
  }

  private static <T> CompletableFuture<T> overloaded(String limit) {
    return CompletableFuture.failedFuture(
        new RejectedException(
            RejectedException.Reason.OVERLOADED,
            "the client has reached its limit of " + limit + " without a response; retry later"));
  }

  private <T> CompletableFuture<T> submitWrite(
      int bytes, BiFunction<Writes, Deadline, CompletableFuture<T>> write) {
    return submit(
        bytes,
        (deadline, result) ->
            writes.get(
                deadline,
                protocol -> loop.forward(write.apply(protocol, deadline), result),
                result::completeExceptionally));
  }

  @Override
  public CompletableFuture<Response> write(Request request) {
    return write(request, () -> false);
  }

  @Override
  public CompletableFuture<Response> write(Request request, BooleanSupplier isWithdrawn) {
    Bytes encoded = Commands.encodeRequest(request);
    if (encoded.length() > PENDING_BYTES_MAX) {
      return CompletableFuture.failedFuture(new KvException(KvError.TOO_LARGE));
    }
    return observers.observe(
        RequestObservers.operation(request),
        () ->
            submitWrite(
                encoded.length(),
                (protocol, deadline) ->
                    write(protocol, request, encoded, new Writes.Caller(deadline, isWithdrawn))));
  }

  @Override
  public CompletableFuture<Response> writeIdempotent(Request request) {
    return submit(
        0,
        (deadline, result) ->
            loop.forward(
                connection.retryWrite((to, millis) -> to.call(request, millis), deadline), result));
  }

  @Override
  public CompletableFuture<Bytes> apply(String machine, Bytes command) {
    return observers.observe(
        "Command",
        () ->
            submitWrite(
                command.length(), (protocol, deadline) -> protocol.apply(machine, command)));
  }

  @Override
  public CompletableFuture<TxnResponse> read(TxnRequest ranges, ReadMode mode) {
    return observers.read(() ->
        submit(
            0,
            (deadline, result) -> {
              if (mode instanceof ReadMode.AtLeast(long revision)) {
                readAtLeast(ranges, revision, deadline, result);
              } else {
                loop.forward(readLinearizable(ranges, deadline), result);
              }
            }));
  }

  private void readAtLeast(
      TxnRequest ranges, long revision, Deadline deadline, CompletableFuture<TxnResponse> result) {
    var local = new TxnRequest(ranges.compare(), local(ranges.success()), local(ranges.failure()));
    Runnable fallBack = () -> loop.forward(readLinearizable(ranges, deadline), result);
    loop.when(
        connection.attempt((to, millis) -> to.call(local, millis), connection.attemptMillis()),
        response -> {
          if (response instanceof TxnResponse txn && txn.revision() >= revision) {
            result.complete(txn);
          } else {
            fallBack.run();
          }
        },
        failure -> fallBack.run());
  }

  private static List<RequestOp> local(List<RequestOp> ranges) {
    return ranges.stream().<RequestOp>map(op -> ((RangeRequest) op).local()).toList();
  }

  private CompletableFuture<TxnResponse> readLinearizable(TxnRequest ranges, Deadline deadline) {
    // etcd serves a transaction without ranges from its local state, which may be stale.
    if (ranges.success().isEmpty() && ranges.failure().isEmpty()) {
      Bytes key = ranges.compare().isEmpty() ? leasePrefix : ranges.compare().getFirst().key();
      List<RequestOp> any = List.of(RangeRequest.of(key).counting());
      return readLinearizable(new TxnRequest(ranges.compare(), any, List.of()), deadline)
          .thenApply(read -> new TxnResponse(read.revision(), read.succeeded(), List.of()));
    }
    return connection
        .retry((to, millis) -> to.call(ranges, millis), deadline)
        .thenApply(TxnResponse.class::cast);
  }

  /** Selects the protocol, and checks that the cluster has a quorum. */
  CompletableFuture<Boolean> checkReady() {
    var read = new TxnRequest(List.of(), List.of(), List.of());
    return submitWrite(
        0,
        (protocol, deadline) ->
            readLinearizable(read, deadline)
                .handle((response, thrown) -> {
                  // A server checks permissions only after it has confirmed the quorum.
                  if (thrown == null
                      || EtcdWrites.is(EventLoop.cause(thrown), KvError.PERMISSION_DENIED)) {
                    return true;
                  }
                  throw EventLoop.cause(thrown);
                }));
  }

  @Override
  public CompletableFuture<Long> timeToLive(long lease) {
    return observers.read(() ->
        submit(
            0,
            (deadline, result) ->
                loop.forward(
                    connection.retry((to, millis) -> to.timeToLive(lease, millis), deadline),
                    result)));
  }

  @Override
  public CompletableFuture<Long> renew(long lease) {
    CompletableFuture<Long> result = new CompletableFuture<>();
    FailoverConnection.Call<Long> renewal = (to, millis) -> to.renewLease(lease, millis);
    loop.execute(() ->
        loop.when(
            // No hold depends on a timer, so its renewal is no reason to fail over early.
            (LeaseGrantRequest.isTimer(lease)
                    ? connection.attempt(renewal, connection.attemptMillis())
                    : connection.attemptRenewal(renewal))
                .thenCompose(ttlSeconds ->
                    ttlSeconds <= 0
                            || LeaseGrantRequest.isTimer(lease)
                            || writes.peek() instanceof SessionWrites
                        ? CompletableFuture.completedFuture(Math.max(0, ttlSeconds))
                        : confirm(lease).thenApply(exists -> exists ? ttlSeconds : 0L)),
            result::complete,
            failure -> result.completeExceptionally(FailoverConnection.rejected(failure))));
    return result;
  }

  /**
   * Asks a quorum whether a lease exists. An etcd leader renews a lease without a quorum, so it
   * does so even after it has been deposed. A timer needs no confirmation, because no hold depends
   * on it.
   */
  private CompletableFuture<Boolean> confirm(long lease) {
    Bytes key = ownKey(Long.toHexString(lease));
    Compare isAttached = Compare.of(key, Compare.Target.LEASE, Compare.Relation.EQUAL, lease);
    var read = new TxnRequest(List.of(isAttached), List.of(RangeRequest.of(key)), List.of());
    PutRequest attach = PutRequest.of(key, Bytes.EMPTY).withLease(lease);
    return connection
        .attemptRenewal((to, millis) ->
            to.call(read, millis)
                .thenCompose(found ->
                    found.as(TxnResponse.class).succeeded()
                        ? CompletableFuture.completedFuture(found)
                        : to.call(attach, millis)))
        .handle((response, thrown) -> {
          if (thrown != null && !EtcdWrites.is(EventLoop.cause(thrown), KvError.LEASE_NOT_FOUND)) {
            throw EventLoop.cause(thrown);
          }
          return thrown == null;
        });
  }

  @Override
  public Watch watch(KeyRange keys, long afterRevision, WatchListener listener) {
    return watches.watch(keys, afterRevision, listener);
  }

  @Override
  public int restores() {
    return watches.restores();
  }

  @Override
  public CompletableFuture<Boolean> hasExtendedTransactions() {
    return submitWrite(
        0,
        (protocol, deadline) ->
            CompletableFuture.completedFuture(protocol instanceof SessionWrites));
  }

  @Override
  public ApplicationThreads threads() {
    return threads;
  }

  @Override
  public int requestTimeoutMillis() {
    return settings.requestTimeoutMillis();
  }

  /** Returns the servers' default limit, less the comparison of the epoch key. */
  @Override
  public int txnOpsMax() {
    return StoreLimits.DEFAULT.txnOpsMax() - 1;
  }

  @Override
  public CompletableFuture<@Nullable Void> stopped() {
    return stopped;
  }

  /** Closes this backend, whose requests then report the cause. */
  void stop(RuntimeException cause) {
    connection.setStopCause(cause);
    close();
  }

  @Override
  public void close() {
    if (!stopped.complete(null)) {
      return;
    }
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    loop.execute(() -> {
      watches.close();
      Writes protocol = writes.peek();
      CompletableFuture<?> release =
          protocol == null ? CompletableFuture.completedFuture(true) : protocol.close();
      connection.close();
      loop.when(release, done -> released.complete(true), failure -> released.complete(false));
    });
    try {
      new Deadline(threads, threads.nanos(), RELEASE_NANOS_MAX).awaitUninterruptibly(released);
    } finally {
      loop.close();
      transport.close();
    }
  }
}
