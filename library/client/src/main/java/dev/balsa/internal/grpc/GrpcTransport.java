package dev.balsa.internal.grpc;

import com.google.protobuf.Message;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseTimeToLiveRequest;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.etcd.session.CloseSessionRequest;
import dev.balsa.etcd.session.ExecuteRequest;
import dev.balsa.etcd.session.KeepSessionAliveRequest;
import dev.balsa.etcd.session.OpenSessionRequest;
import dev.balsa.etcd.session.OpenSessionResponse;
import dev.balsa.etcd.session.SessionResponse;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.remote.ClientTransport;
import dev.balsa.internal.remote.TransportException;
import dev.balsa.internal.remote.WatchReceiver;
import dev.balsa.kv.Commands;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.LeaseGrantResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.RevisionResponse;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.Daemons;
import dev.balsa.node.sessions.SessionResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a client over an {@link EtcdClient} that has a single connection. */
final class GrpcTransport implements ClientTransport {
  private static final Rpc<OpenSessionRequest, OpenSessionResponse> OPEN_SESSION =
      Rpc.write("balsa.Session/Open", OpenSessionResponse.getDefaultInstance());
  private static final Rpc<ExecuteRequest, SessionResponse> EXECUTE =
      Rpc.write("balsa.Session/Execute", SessionResponse.getDefaultInstance());
  private static final Rpc<KeepSessionAliveRequest, SessionResponse> KEEP_SESSION_ALIVE =
      Rpc.write("balsa.Session/KeepAlive", SessionResponse.getDefaultInstance());
  private static final Rpc<CloseSessionRequest, SessionResponse> CLOSE_SESSION =
      Rpc.write("balsa.Session/Close", SessionResponse.getDefaultInstance());

  /** A platform thread, because the application may keep all carrier threads busy. */
  private static final Executor NEW_THREAD =
      task -> Daemons.startOrRetry(Daemons.named("balsa-client-watch").newThread(task)::start);

  private final EtcdClient client;
  private final ClientLoop loop;
  private final ClusterIdCheck clusterId = new ClusterIdCheck();
  private final CompletableFuture<String> proxySign = new CompletableFuture<>();
  private volatile @Nullable GrpcWatchStream watchStream;

  /**
   * Why calls are not sent yet, or null once the client has logged in. Before that, a server would
   * take the name in the client's certificate for the user.
   */
  private volatile @Nullable String delay = "the client has not connected yet";

  /** Creates a transport that owns the client and its loop. Calls fail until it is opened. */
  GrpcTransport(EtcdClient client, ClientLoop loop) {
    this.client = client;
    this.loop = loop;
  }

  void explainDelay(String errors) {
    delay = "the client has not connected yet: " + errors;
  }

  void open() {
    delay = null;
  }

  boolean isOpen() {
    return delay == null;
  }

  /** Completes with the first evidence that the endpoint is {@code etcd grpc-proxy}. */
  CompletableFuture<String> proxySign() {
    return proxySign;
  }

  private static TransportException notSent(String reason) {
    return new TransportException(TransportException.Kind.NOT_SENT, reason, null);
  }

  @Override
  public CompletableFuture<Response> call(Request request, int timeoutMillis) {
    return switch (request) {
      case RangeRequest range ->
          send(
              Rpc.RANGE,
              EtcdRequests.range(range),
              timeoutMillis,
              response -> EtcdResponses.range(checked(response, response.getHeader())));
      case PutRequest put ->
          send(
              Rpc.PUT,
              EtcdRequests.put(put),
              timeoutMillis,
              response -> EtcdResponses.put(checked(response, response.getHeader())));
      case DeleteRangeRequest delete ->
          send(
              Rpc.DELETE_RANGE,
              EtcdRequests.deleteRange(delete),
              timeoutMillis,
              response -> EtcdResponses.deleteRange(checked(response, response.getHeader())));
      case TxnRequest txn ->
          send(
              txn.isReadOnly() ? Rpc.TXN.withResponseBytesMax(Backend.READ_BYTES_MAX) : Rpc.TXN,
              EtcdRequests.txn(txn),
              timeoutMillis,
              response -> EtcdResponses.txn(checked(response, response.getHeader())));
      case LeaseGrantRequest grant -> grantLease(grant, timeoutMillis);
      case LeaseRevokeRequest revoke ->
          send(
              Rpc.LEASE_REVOKE,
              dev.balsa.etcd.rpc.LeaseRevokeRequest.newBuilder().setID(revoke.id()).build(),
              timeoutMillis,
              response -> new RevisionResponse(revision(response.getHeader())));
      case CompactionRequest compact ->
          send(
              Rpc.COMPACT,
              dev.balsa.etcd.rpc.CompactionRequest.newBuilder()
                  .setRevision(compact.revision())
                  .build(),
              timeoutMillis,
              response -> new RevisionResponse(revision(response.getHeader())));
      default ->
          CompletableFuture.failedFuture(
              new TransportException(
                  TransportException.Kind.UNIMPLEMENTED,
                  "etcd's API has no " + request.getClass().getSimpleName(),
                  null));
    };
  }

  private CompletableFuture<Response> grantLease(LeaseGrantRequest grant, int timeoutMillis) {
    return send(
        Rpc.LEASE_GRANT,
        dev.balsa.etcd.rpc.LeaseGrantRequest.newBuilder()
            .setID(grant.id())
            .setTTL(grant.ttlSeconds())
            .build(),
        timeoutMillis,
        response ->
            new LeaseGrantResponse(
                revision(response.getHeader()), response.getID(), response.getTTL()));
  }

  /** Uses one stream per renewal, which therefore has a deadline and a current token. */
  @Override
  public CompletableFuture<Long> renewLease(long lease, int timeoutMillis) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return send(
        Rpc.LEASE_KEEP_ALIVE,
        request,
        timeoutMillis,
        response -> Math.max(0, checked(response, response.getHeader()).getTTL()));
  }

  @Override
  public CompletableFuture<Long> timeToLive(long lease, int timeoutMillis) {
    return send(
        Rpc.LEASE_TIME_TO_LIVE,
        LeaseTimeToLiveRequest.newBuilder().setID(lease).build(),
        timeoutMillis,
        response -> checked(response, response.getHeader()).getTTL());
  }

  @Override
  public WatchStream watch(WatchReceiver receiver) {
    String reason = delay;
    var stream =
        new GrpcWatchStream(
            client,
            receiver,
            response -> checked(response, response.getHeader()),
            () -> proxySign.complete("it gave a watch another ID than the requested one"),
            NEW_THREAD);
    watchStream = stream;
    if (reason != null) {
      stream.end(notSent(reason));
      stream.close();
    }
    return stream;
  }

  @Override
  public CompletableFuture<Session> openSession(int timeoutMillis) {
    return send(
        OPEN_SESSION,
        OpenSessionRequest.getDefaultInstance(),
        timeoutMillis,
        response ->
            new Session(
                EtcdResponses.bytes(response.getSession()),
                response.getResultsMax(),
                response.getTimeoutMillis()));
  }

  @Override
  public CompletableFuture<SessionResult> execute(
      Session session,
      long number,
      long acknowledgedBelow,
      Operation operation,
      int timeoutMillis) {
    var header =
        ExecuteRequest.newBuilder()
            .setSession(EtcdRequests.bytes(session.id()))
            .setNumber(number)
            .setAcknowledgedBelow(acknowledgedBelow);
    ExecuteRequest.Builder request =
        switch (operation) {
          case Operation.Write write ->
              header.setStore(EtcdRequests.bytes(Commands.encodeRequest(write.request())));
          case Operation.Apply apply ->
              header.setMachine(
                  ExecuteRequest.Machine.newBuilder()
                      .setName(apply.machine())
                      .setCommand(EtcdRequests.bytes(apply.command())));
        };
    return send(EXECUTE, request.build(), timeoutMillis, GrpcTransport::result);
  }

  @Override
  public CompletableFuture<SessionResult> keepSessionAlive(
      Session session, long acknowledgedBelow, int timeoutMillis) {
    var request =
        KeepSessionAliveRequest.newBuilder()
            .setSession(EtcdRequests.bytes(session.id()))
            .setAcknowledgedBelow(acknowledgedBelow);
    return send(KEEP_SESSION_ALIVE, request.build(), timeoutMillis, GrpcTransport::result);
  }

  @Override
  public CompletableFuture<SessionResult> closeSession(Session session, int timeoutMillis) {
    var request = CloseSessionRequest.newBuilder().setSession(EtcdRequests.bytes(session.id()));
    return send(CLOSE_SESSION, request.build(), timeoutMillis, GrpcTransport::result);
  }

  private static SessionResult result(SessionResponse response) {
    return SessionResult.decode(EtcdResponses.bytes(response.getResult()));
  }

  @Override
  public void failOver() {
    // Until then, failing over would interrupt the login.
    if (isOpen()) {
      client.failOver();
    }
  }

  @Override
  public void close() {
    ClientLoop.leavingNoThreadLocals(client::close);
    loop.close();
    AsyncLogger.flushBeforeExit();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callback completes the result either way.
  private <Q extends Message, R extends Message, T> CompletableFuture<T> send(
      Rpc<Q, R> rpc, Q request, int timeoutMillis, Function<R, T> convert) {
    String reason = delay;
    if (reason != null) {
      return CompletableFuture.failedFuture(notSent(reason));
    }
    var result = new CompletableFuture<T>();
    client
        .callAsync(rpc, request, Duration.ofMillis(timeoutMillis))
        .thenApply(convert)
        .whenComplete((response, failure) -> {
          if (failure == null) {
            result.complete(response);
          } else {
            if (CallFailures.isFromProxy(failure)) {
              proxySign.complete("it reported a missing lease with the status UNKNOWN");
            }
            result.completeExceptionally(CallFailures.convert(failure));
          }
        });
    return result;
  }

  private long revision(ResponseHeader header) {
    return checked(header.getRevision(), header);
  }

  /**
   * Returns a response, unless it comes from another cluster than before. Then it throws, and ends
   * the watch stream.
   */
  private <R> R checked(R response, ResponseHeader header) {
    TransportException changed = clusterId.check(header);
    if (changed != null) {
      GrpcWatchStream stream = watchStream;
      if (stream != null) {
        stream.end(changed);
      }
      throw changed;
    }
    return response;
  }
}
