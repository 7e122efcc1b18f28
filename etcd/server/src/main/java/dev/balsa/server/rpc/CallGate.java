package dev.balsa.server.rpc;

import com.google.protobuf.Message;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.Daemons;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.config.ServiceSettings;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.rpc.Availability.State;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The gate in front of every gRPC method and HTTP path. Except for {@linkplain
 * RpcMethod#isDiagnostic diagnostics} and {@link #UNGATED} routes, it admits no request before this
 * member has loaded its state or after the server has begun to stop. It also rejects calls that a
 * learner does not serve and, while there is no leader, calls with the {@code hasleader} metadata.
 * Long-running calls fail for the same reasons. Thread-safe.
 *
 * <p>The state counts as loaded once a linearizable read has succeeded. Until then, the store may
 * lack any write, including the one that enabled authentication
 * (docs/design/server.md#unavailable-members).
 *
 * <p>The gate also steers gRPC clients to other members while this one is starting, is unavailable
 * or is stopping (docs/design/server.md#unavailable-members).
 */
public final class CallGate implements Interceptor, AutoCloseable {
  private static final ApiError LEARNER =
      ApiError.of(ApiError.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner");
  private static final Set<String> FOR_LEARNERS =
      Set.of("Maintenance/Status", "Maintenance/Snapshot", "Health/Check", "Health/Watch");
  private static final Set<String> WAITING = Set.of("Lock/Lock", "Election/Campaign");

  /** The services that every member provides alike. */
  private static final Set<String> REDIRECTED =
      Set.of("KV", "Watch", "Lease", "Lock", "Election", "Auth");

  /** Routes that reveal no keys and are needed to diagnose a member that cannot load its state. */
  private static final Set<String> UNGATED =
      Set.of(
          "Health/Check", "Health/Watch", "/livez", "/readyz", "/health", "/metrics", "/version");

  private static final int LOAD_RETRY_MILLIS = 50;
  private static final int DRAIN_POLL_MILLIS = 5;
  private static final System.Logger LOG = AsyncLogger.of(CallGate.class);

  private final RaftNode node;
  private final StoreAccess store;
  private final MethodTable methods;
  private final long self;
  private final boolean eventsUngated;
  private final Availability availability = new Availability();
  private final Redirects redirects = new Redirects();

  private final Set<Call> streams = ConcurrentHashMap.newKeySet();
  private final Set<Call> blocked = ConcurrentHashMap.newKeySet();

  /** The streams that must not stay on an unavailable member. */
  private final Set<Call> needingLeader = ConcurrentHashMap.newKeySet();

  private volatile boolean draining;
  private volatile boolean streamsEnded;
  private volatile boolean closed;
  private volatile boolean loaded;

  public CallGate(
      ServedMember member, StoreAccess store, MethodTable methods, ServiceSettings.Events events) {
    this.store = store;
    this.eventsUngated = events == ServiceSettings.Events.UNGATED;
    this.node = member.node();
    this.methods = methods;
    this.self = member.identity().memberId();
  }

  /** Starts to observe the member in the background, until the gate is closed. */
  public void start() {
    awaitLoaded();
    checkAvailability();
  }

  private void later(int millis, Runnable task) {
    if (!closed) {
      Daemons.after(millis, TimeUnit.MILLISECONDS).execute(task);
    }
  }

  /** Reads until a read succeeds, because clients cannot connect before. */
  private void awaitLoaded() {
    if (node.coreStatus().leader() == HardState.NONE) {
      later(LOAD_RETRY_MILLIS, this::awaitLoaded);
    } else {
      node.read(() -> true)
          .thenApply(done -> loaded = true)
          .exceptionally(failure -> {
            later(LOAD_RETRY_MILLIS, this::awaitLoaded);
            return false;
          });
    }
  }

  /** Returns whether to complete the HTTP/2 handshake of a client that has waited this long. */
  public boolean admitsConnection(long waitedMillis) {
    return loaded && (isAvailable() || waitedMillis >= Redirects.HANDSHAKE_DELAY_MILLIS);
  }

  private boolean isAvailable() {
    return availability.state() == State.AVAILABLE;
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
    } else if (loaded) {
      proceed.run();
    } else {
      exchange.when(
          store.caughtUp(exchange),
          done -> {
            loaded = true;
            admit(route, exchange, proceed);
          });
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
    RpcMethod method = call.method();
    boolean needsLeader = requiresLeader(call);
    if (method.type() != RpcMethod.Type.UNARY) {
      keep(call, streams);
      if (needsLeader || method.name().equals("Lease/LeaseKeepAlive")) {
        keep(call, needingLeader);
      }
    } else if (WAITING.contains(method.name())) {
      call.onBlocked(() -> onBlocked(call));
    }
    CoreStatus status = node.coreStatus();
    if (closed || (streamsEnded && !method.isFinite())) {
      call.respond(ApiError.STOPPED);
    } else if (status.configuration().configuration().learners().contains(self)
        && !learnerServes(call, request)) {
      call.respond(LEARNER);
    } else if (!isAvailable() && shouldRedirect(call, request)) {
      call.redirect();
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
        || isSerializable(request);
  }

  private static boolean isSerializable(Message request) {
    return request instanceof RangeRequest range && range.getSerializable();
  }

  private static boolean requiresLeader(Call call) {
    return "true".equals(call.metadata("hasleader"));
  }

  private boolean shouldRedirect(Call call, Message request) {
    return call.canRedirect()
        && REDIRECTED.contains(call.method().descriptor().getService().getName())
        && !isSerializable(request)
        && redirects.shouldRedirect(
            new Redirects.Attempt(
                Objects.hash(call.client().name(), call.method().name(), request),
                System.identityHashCode(call.memory()),
                call.deadlineNanos(),
                System.nanoTime()));
  }

  private static void keep(Call call, Set<Call> calls) {
    calls.add(call);
    call.onEnd(() -> calls.remove(call));
  }

  private void checkAvailability() {
    NodeStatus now = node.status();
    boolean wasAvailable = isAvailable();
    availability.check(
        now.leader() != HardState.NONE,
        now.role() == RoleName.LEADER,
        now.appliedIndex(),
        now.lastIndex());
    State state = availability.state();
    if (state != State.AVAILABLE) {
      if (wasAvailable && loaded) {
        String reason =
            state == State.STALLED ? "does not apply entries; check its disk" : "has no leader";
        LOG.log(Level.WARNING, "telling clients to use other members, because this one " + reason);
      }
      needingLeader.forEach(call -> move(call, state));
    }
    int timeoutMillis = node.settings().consensus().electionTimeoutMillis();
    later(
        Math.ceilDiv(timeoutMillis, Availability.CHECKS_PER_ELECTION_TIMEOUT),
        this::checkAvailability);
  }

  /** Clients reopen a stream after a timeout, but report "no leader" to the application. */
  private static void move(Call stream, State state) {
    if (state == State.STALLED || (stream.canRedirect() && !requiresLeader(stream))) {
      stream.goAway();
      stream.respond(ApiError.of(ApiError.UNAVAILABLE, "etcdserver: request timed out"));
    } else if (state == State.LEADERLESS && requiresLeader(stream)) {
      stream.respond(ApiError.NO_LEADER);
    }
  }

  /** Returns whether the server has begun to stop, so that connections should not be reused. */
  public boolean isDraining() {
    return draining;
  }

  /**
   * Waits for the calls that end by themselves, including new ones, unless this member cannot
   * complete them.
   *
   * @param deadlineNanos on the scale of {@link System#nanoTime}
   */
  public void drain(long deadlineNanos) throws InterruptedException {
    draining = true;
    while (finiteCalls() > blocked.size()
        && isAvailable()
        && System.nanoTime() - deadlineNanos < 0) {
      Thread.sleep(DRAIN_POLL_MILLIS);
    }
  }

  private long finiteCalls() {
    return methods.methods().stream()
        .filter(RpcMethod::isFinite)
        .mapToLong(RpcMethod::openCalls)
        .sum();
  }

  /** Ends the calls that {@link #drain} does not wait for, now and from now on. */
  public void endStreams() {
    streamsEnded = true;
    streams.stream()
        .filter(call -> !call.method().isFinite())
        .forEach(call -> call.respond(ApiError.STOPPED));
    blocked.forEach(CallGate::endBlocked);
  }

  private void onBlocked(Call call) {
    keep(call, blocked);
    if (streamsEnded) {
      endBlocked(call);
    }
  }

  /** Another member may run the call again, because a lease has at most one key per lock. */
  private static void endBlocked(Call call) {
    if (call.canRedirect()) {
      call.redirect();
    } else {
      call.respond(ApiError.STOPPED);
    }
  }

  @Override
  public void close() {
    closed = true;
    endStreams();
    streams.forEach(call -> call.respond(ApiError.STOPPED));
  }
}
