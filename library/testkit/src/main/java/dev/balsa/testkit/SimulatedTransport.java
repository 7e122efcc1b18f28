package dev.balsa.testkit;

import dev.balsa.internal.remote.ClientTransport;
import dev.balsa.internal.remote.TransportException;
import dev.balsa.internal.remote.TransportException.Kind;
import dev.balsa.internal.remote.WatchReceiver;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.node.sessions.SessionResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects a simulated client to one member at a time.
 *
 * <p>Calls have independent delays, so they overtake each other. With a fault rate, a message may
 * also be lost, be delayed beyond its timeout, or reset the connection. A request that is on its
 * way still arrives after the client has given up, as it can through a proxy. A proxy may also
 * repeat a call, so the calls of a session are sometimes duplicated.
 */
final class SimulatedTransport implements ClientTransport {
  private static final long MILLI = 1_000_000;
  private static final long POLL_NANOS = 200 * MILLI;
  private static final long PING_TIMEOUT_NANOS = 7000 * MILLI;
  private static final long STALL_NANOS_MAX = 9000 * MILLI;

  private final SimulatedClients network;
  private final ThreadScheduler scheduler;
  private final SimulatedClient client;
  private final boolean isEtcd;
  private final SplittableRandom random;
  private int endpoint;
  private @Nullable Link link;
  private boolean isClosed;

  SimulatedTransport(
      SimulatedClients network,
      ThreadScheduler scheduler,
      SimulatedClient client,
      boolean isEtcd,
      SplittableRandom random) {
    this.network = network;
    this.scheduler = scheduler;
    this.client = client;
    this.isEtcd = isEtcd;
    this.random = random;
    this.endpoint = random.nextInt(1000);
  }

  /** One connection. */
  final class Link {
    final SimulatedServer server = network.server(endpoint);
    private final Set<Consumer<RuntimeException>> users = new LinkedHashSet<>();
    private long heardNanos = scheduler.nowNanos();
    private boolean isBroken;

    /** Registers an action for the end of this connection, and returns one that removes it. */
    Runnable use(Consumer<RuntimeException> onBreak) {
      users.add(onBreak);
      return () -> users.remove(onBreak);
    }

    boolean isStalled() {
      return client.isIsolated() || server.member().pausedUntilNanos() > scheduler.nowNanos();
    }

    long delayNanos() {
      return client.hasSteadyNetwork ? MILLI / 2 : random.nextLong(MILLI / 10, MILLI);
    }

    /** Returns whether the next message suffers a fault. */
    boolean isFaulty() {
      return random.nextDouble() < network.faultRate();
    }

    /** Carries one message, which waits while the link is stalled. */
    private void carry(Runnable arrival) {
      long nanos = delayNanos();
      if (isFaulty()) {
        switch (random.nextInt(4)) {
          case 0 -> {
            return;
          }
          case 1 -> nanos = random.nextLong(STALL_NANOS_MAX);
          case 2 -> client.later(0, () -> end("the connection was reset"));
          default -> {
            client.later(0, () -> end("the connection was reset"));
            nanos = random.nextLong(STALL_NANOS_MAX);
          }
        }
      }
      arrive(nanos, arrival);
    }

    private void arrive(long nanos, Runnable arrival) {
      scheduler.later(
          nanos,
          () -> {
            if (isStalled()) {
              arrive(random.nextLong(POLL_NANOS / 2, POLL_NANOS), arrival);
            } else {
              arrival.run();
            }
          });
    }

    private void ping() {
      if (!isStalled()) {
        heardNanos = scheduler.nowNanos();
      }
      if (!server.member().isAlive() && !client.isIsolated()) {
        end("the connection was closed");
      } else if (scheduler.nowNanos() - heardNanos > PING_TIMEOUT_NANOS) {
        end("a ping timed out");
      } else if (!isBroken) {
        client.later(POLL_NANOS, this::ping);
      }
    }

    void end(String reason) {
      if (!isBroken) {
        isBroken = true;
        link = null;
        endpoint++;
        List.copyOf(users).forEach(user -> user.accept(failure(Kind.UNKNOWN, reason)));
      }
    }

    TransportException failure(Kind kind, String reason) {
      return new TransportException(kind, "member " + server.member().id() + ": " + reason, null);
    }
  }

  /** Returns the connection, or null if the next endpoint cannot be reached. */
  private @Nullable Link connect() {
    if (link == null && !isClosed) {
      Link next = new Link();
      if (next.server.member().isAlive() && !next.isStalled()) {
        link = next;
        client.later(POLL_NANOS, next::ping);
      } else {
        endpoint++;
      }
    }
    return link;
  }

  private static TransportException unreachable() {
    return new TransportException(Kind.NOT_SENT, "cannot connect to a member", null);
  }

  private <T> CompletableFuture<T> send(
      int timeoutMillis, int copies, Function<SimulatedServer, CompletableFuture<T>> handler) {
    Link via = connect();
    if (via == null) {
      return CompletableFuture.failedFuture(unreachable());
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable release = via.use(result::completeExceptionally);
    var _ = result.whenComplete((response, failure) -> release.run());
    client.later(
        timeoutMillis * MILLI,
        () -> result.completeExceptionally(via.failure(Kind.UNKNOWN, "the call timed out")));
    for (int copy = 0; copy < copies; copy++) {
      // Only the response to the original reaches the client.
      CompletableFuture<T> target = copy == 0 ? result : new CompletableFuture<>();
      boolean isDuplicated = copies > 1;
      via.carry(() -> serve(via, handler, target, isDuplicated));
    }
    return result;
  }

  private <T> void serve(
      Link via,
      Function<SimulatedServer, CompletableFuture<T>> handler,
      CompletableFuture<T> result,
      boolean isDuplicated) {
    if (!via.server.member().isAlive()) {
      return;
    }
    CompletableFuture<T> served =
        via.server.hasLeader()
            ? CompletableFuture.completedFuture(via.server).thenCompose(handler)
            : CompletableFuture.failedFuture(via.failure(Kind.NOT_SENT, "no leader"));
    var _ =
        served.whenComplete((response, failure) -> {
          Runnable complete;
          if (failure == null && !(isDuplicated && response instanceof SessionResult.Rejected)) {
            complete = () -> result.complete(response);
          } else {
            // The rejection of one copy says nothing about the other.
            RuntimeException converted =
                failure == null || isDuplicated
                    ? via.failure(Kind.UNKNOWN, "the proxy gave up")
                    : SimulatedServer.convert(failure);
            complete = () -> result.completeExceptionally(converted);
          }
          via.carry(() -> client.later(0, complete));
        });
  }

  private <T> CompletableFuture<T> sendToSession(
      int timeoutMillis, Function<SimulatedServer, CompletableFuture<T>> handler) {
    if (isEtcd) {
      var unknown = new TransportException(Kind.UNIMPLEMENTED, "unknown service", null);
      return send(timeoutMillis, 1, server -> CompletableFuture.failedFuture(unknown));
    }
    return send(timeoutMillis, random.nextDouble() < network.faultRate() ? 2 : 1, handler);
  }

  @Override
  public CompletableFuture<Response> call(Request request, int timeoutMillis) {
    // A grant can take effect without a response. The library chooses the ID of each lease whose
    // end an application can observe.
    if (isEtcd && request instanceof LeaseGrantRequest grant) {
      network.addEtcdLease(grant.id());
    }
    return send(
        timeoutMillis,
        1,
        server ->
            server
                .call(request)
                .thenApply(response ->
                    isEtcd && response instanceof TxnResponse txn
                        ? asFromEtcd(txn, txn.revision())
                        : response));
  }

  /** etcd leaves the header of a nested transaction's response empty. */
  private static TxnResponse asFromEtcd(TxnResponse txn, long revision) {
    return new TxnResponse(
        revision,
        txn.succeeded(),
        txn.responses().stream()
            .map(each -> each instanceof TxnResponse nested ? asFromEtcd(nested, 0) : each)
            .toList());
  }

  @Override
  public CompletableFuture<Long> renewLease(long lease, int timeoutMillis) {
    return send(timeoutMillis, 1, server -> server.renew(lease));
  }

  @Override
  public CompletableFuture<Long> timeToLive(long lease, int timeoutMillis) {
    return send(timeoutMillis, 1, server -> server.timeToLive(lease));
  }

  @Override
  public WatchStream watch(WatchReceiver receiver) {
    var stream = new SimulatedWatchStream(scheduler, client, receiver, isEtcd);
    Link via = connect();
    if (via == null) {
      client.later(0, () -> stream.fail(unreachable()));
    } else {
      stream.open(via);
    }
    return stream;
  }

  @Override
  public CompletableFuture<Session> openSession(int timeoutMillis) {
    return sendToSession(timeoutMillis, SimulatedServer::open);
  }

  @Override
  public CompletableFuture<SessionResult> execute(
      Session session, long number, long acknowledgedBelow, Operation operation, int millis) {
    return sendToSession(
        millis, server -> server.execute(session, number, acknowledgedBelow, operation));
  }

  @Override
  public CompletableFuture<SessionResult> keepSessionAlive(
      Session session, long acknowledgedBelow, int timeoutMillis) {
    return sendToSession(timeoutMillis, server -> server.keepAlive(session, acknowledgedBelow));
  }

  @Override
  public CompletableFuture<SessionResult> closeSession(Session session, int timeoutMillis) {
    return sendToSession(timeoutMillis, server -> server.close(session));
  }

  @Override
  public void failOver() {
    if (link != null) {
      link.end("the client failed over");
    }
  }

  @Override
  public void close() {
    isClosed = true;
    if (link != null) {
      link.end("the client was closed");
    }
  }
}
