package dev.balsa.server.rpc;

import com.google.protobuf.Message;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.config.ServiceSettings;
import dev.balsa.server.error.ApiError;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The gate in front of every gRPC method and HTTP path. Except for {@linkplain
 * RpcMethod#isDiagnostic diagnostics} and {@link #UNGATED} routes, it admits no request before this
 * member has loaded its state or after the server has begun to stop. It also rejects calls that a
 * learner does not serve and, while there is no leader, calls with the {@code hasleader} metadata.
 * Long-running calls fail for the same reasons. Thread-safe.
 *
 * <p>The state counts as loaded once a linearizable read has succeeded. Until then, the store may
 * lack any write, including the one that enabled authentication (decision 0047).
 */
public final class CallGate implements Interceptor, AutoCloseable {
  private static final ApiError LEARNER =
      ApiError.of(ApiError.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner");
  private static final Set<String> FOR_LEARNERS =
      Set.of("Maintenance/Status", "Maintenance/Snapshot", "Health/Check", "Health/Watch");
  private static final Set<String> WAITING = Set.of("Lock/Lock", "Election/Campaign");

  /** Routes that reveal no keys and are needed to diagnose a member that cannot load its state. */
  private static final Set<String> UNGATED =
      Set.of(
          "Health/Check", "Health/Watch", "/livez", "/readyz", "/health", "/metrics", "/version");

  /**
   * Streams that require a leader fail after this many election timeouts without one, as in etcd.
   */
  private static final int LEADERLESS_TIMEOUTS = 3;

  private static final int RETRY_MILLIS = 100;

  private final RaftNode node;
  private final long self;
  private final boolean eventsUngated;

  private final Set<Call> longCalls = ConcurrentHashMap.newKeySet();
  private final Set<Call> needingLeader = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean watching = new AtomicBoolean();
  private volatile boolean closed;
  private volatile boolean loaded;
  private int leaderless;

  public CallGate(ServedMember member, ServiceSettings.Events events) {
    this.eventsUngated = events == ServiceSettings.Events.UNGATED;
    this.node = member.node();
    this.self = member.identity().memberId();
  }

  /**
   * Reads in the background until a read succeeds. Otherwise a member that loses its quorum before
   * its first request could not serve serializable reads.
   */
  public void awaitLoaded() {
    if (closed || loaded || node.status().witness()) {
      return;
    }
    Executor later = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS);
    if (node.coreStatus().leader() == HardState.NONE) {
      later.execute(this::awaitLoaded);
    } else {
      read()
          .exceptionally(failure -> {
            later.execute(this::awaitLoaded);
            return false;
          });
    }
  }

  private CompletableFuture<Boolean> read() {
    return node.read(() -> true).thenApply(done -> loaded = true);
  }

  /**
   * Runs {@code proceed} once the route may be served, or fails the request.
   *
   * @param route a method such as {@code KV/Put}, or an HTTP path
   */
  public void admit(String route, Exchange exchange, Runnable proceed) {
    if (isUngated(route)) {
      proceed.run();
    } else if (closed) {
      exchange.respond(ApiError.STOPPED);
    } else if (loaded || node.status().witness()) {
      // A witness has no state to load, and its node rejects all reads and writes.
      proceed.run();
    } else {
      exchange.when(read(), done -> admit(route, exchange, proceed));
    }
  }

  private boolean isUngated(String route) {
    return UNGATED.contains(route)
        || (eventsUngated && route.equals("Admin/Events"))
        || route.startsWith("/livez/")
        || route.startsWith("/readyz/");
  }

  @Override
  public void intercept(Call call, Message request, Runnable proceed) {
    if (call.method().isDiagnostic()) {
      proceed.run();
      return;
    }
    boolean needsLeader = "true".equals(call.metadata("hasleader"));
    boolean stream = call.method().type() != RpcMethod.Type.UNARY;
    if (stream || WAITING.contains(call.method().name())) {
      keep(call, longCalls);
    }
    if (stream && needsLeader) {
      keep(call, needingLeader);
      if (watching.compareAndSet(false, true)) {
        int millis = node.settings().consensus().electionTimeoutMillis();
        call.executor()
            .scheduleWithFixedDelay(this::checkLeader, millis, millis, TimeUnit.MILLISECONDS);
      }
    }
    CoreStatus status = node.coreStatus();
    if (closed) {
      call.respond(ApiError.STOPPED);
    } else if (status.configuration().configuration().learners().contains(self)
        && !learnerServes(call, request)) {
      call.respond(LEARNER);
    } else if (needsLeader && status.leader() == HardState.NONE) {
      call.respond(ApiError.NO_LEADER);
    } else {
      admit(call.method().name(), call, proceed);
    }
  }

  /** A learner can forward any request, but etcd's gRPC clients expect it to reject most. */
  private static boolean learnerServes(Call call, Message request) {
    return call.usesExtensions()
        || FOR_LEARNERS.contains(call.method().name())
        || (request instanceof dev.balsa.etcd.rpc.RangeRequest range && range.getSerializable());
  }

  private static void keep(Call call, Set<Call> calls) {
    calls.add(call);
    call.onEnd(() -> calls.remove(call));
  }

  private void checkLeader() {
    leaderless = node.coreStatus().leader() == HardState.NONE ? leaderless + 1 : 0;
    if (leaderless >= LEADERLESS_TIMEOUTS) {
      needingLeader.forEach(call -> call.respond(ApiError.NO_LEADER));
    }
  }

  @Override
  public void close() {
    closed = true;
    longCalls.forEach(call -> call.respond(ApiError.STOPPED));
  }
}
