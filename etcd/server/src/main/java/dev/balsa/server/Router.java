package dev.balsa.server;

import dev.balsa.kv.auth.Access;
import dev.balsa.kv.requests.Caller;
import dev.balsa.server.admin.EventStream;
import dev.balsa.server.admin.MemberService;
import dev.balsa.server.admin.StatusService;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.Reply;
import dev.balsa.server.health.HealthService;
import dev.balsa.server.rpc.CallGate;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.RpcMethod;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.WorkerPool;
import dev.balsa.server.transport.GatewayPaths;
import dev.balsa.server.transport.HttpExchange;
import dev.balsa.server.transport.JsonCall;
import dev.balsa.server.transport.JsonLimits;
import dev.balsa.server.transport.Routes;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Chooses the handler for a path. Every path is behind the {@link CallGate} and names its {@link
 * Guard}.
 */
final class Router implements Routes {

  /** The paths that a listener serves. Each value includes those of the values before it. */
  enum Scope {
    /** Health checks and metrics. */
    METRICS,
    /** Also the version. */
    PROBES,
    /** Also the JSON gateway, if it is enabled. */
    GATEWAY,
    /** Also Balsa's own paths. */
    ALL
  }

  /** Who may request a path while authentication is enabled. */
  private enum Guard {
    ANYONE,
    /** Also anyone on this machine: a login needs a leader, and operators ask why there is none. */
    USER,
    ROOT,
    /** Checked against the cluster's latest state, because the store does not check the change. */
    LATEST_ROOT
  }

  /**
   * The handler of a path.
   *
   * @param methods the methods, as in the header {@code Allow}
   */
  private record Page(String methods, Consumer<HttpExchange> handler) {
    boolean takes(String method) {
      return List.of(methods.split(", ")).contains(method);
    }
  }

  private static final String GET = "GET, HEAD";
  private static final String POST = "POST";
  private static final ApiError EVENTS_DISABLED =
      ApiError.of(
          ApiError.NOT_FOUND,
          "balsa: /events is disabled; start 'balsa node' with --enable-events,"
              + " or 'balsa etcd' with --balsa-enable-events");

  private final Map<String, Page> pages = new HashMap<>();
  private final ServedMember member;
  private final ServerSettings settings;
  private final EtcdServices services;
  private final AtomicInteger eventStreams = new AtomicInteger();

  Router(
      Scope scope,
      ServedMember member,
      ServerSettings settings,
      WorkerPool workers,
      EtcdServices services,
      JsonLimits json) {
    this.member = member;
    this.settings = settings;
    this.services = services;
    new HealthService(member, settings)
        .pages()
        .forEach((path, page) -> add(path, GET, Guard.ANYONE, page));
    add("/metrics", GET, Guard.ANYONE, services.metrics()::metrics);
    StatusService status = new StatusService(member, services.watches);
    if (scope.compareTo(Scope.PROBES) >= 0) {
      add("/version", GET, Guard.ANYONE, status::version);
    }
    if (scope.compareTo(Scope.GATEWAY) >= 0 && settings.services().gateway()) {
      addGateway(workers, json);
    }
    if (scope == Scope.ALL) {
      addBalsaPaths(status);
    }
  }

  /** The method table applies both gates to these calls, as it does for gRPC. */
  private void addGateway(WorkerPool workers, JsonLimits json) {
    MethodTable methods = services.methods();
    for (RpcMethod method : methods.methods()) {
      Page page =
          new Page(POST, exchange -> new JsonCall(method, exchange, workers, json).start(methods));
      GatewayPaths.of(method.name()).forEach(path -> pages.put(path, page));
    }
  }

  private void addBalsaPaths(StatusService status) {
    MemberService members = new MemberService(member);
    add("/balsa/status", GET, Guard.USER, status::balsa);
    add("/balsa/explain", GET, Guard.USER, status::explain);
    add("/balsa/members", GET, Guard.USER, members::list);
    add("/balsa/members/add", POST, Guard.LATEST_ROOT, members::add);
    add("/balsa/members/promote", POST, Guard.LATEST_ROOT, members::promote);
    add("/balsa/members/remove", POST, Guard.LATEST_ROOT, members::remove);
    add("/balsa/members/replace", POST, Guard.LATEST_ROOT, members::replace);
    add("/balsa/members/move", POST, Guard.LATEST_ROOT, members::move);
    add("/balsa/transfer", POST, Guard.LATEST_ROOT, members::transfer);
    add("/balsa/snapshot", POST, Guard.ROOT, members::snapshot);
    Consumer<HttpExchange> events =
        exchange ->
            services.authGate.guard(
                exchange, Access::checkRoot, false, admitted -> stream(exchange, admitted));
    pages.put(
        "/events",
        new Page(
            "GET",
            switch (settings.services().events()) {
              case DISABLED -> exchange -> exchange.answer(EVENTS_DISABLED);
              case ENABLED -> gated("/events", events);
              case UNGATED -> events;
            }));
  }

  private void add(String path, String methods, Guard guard, Consumer<HttpExchange> handler) {
    pages.put(
        path, new Page(methods, gated(path, exchange -> authorize(exchange, guard, handler))));
  }

  private Consumer<HttpExchange> gated(String path, Consumer<HttpExchange> handler) {
    return exchange -> services.gate.admit(path, exchange, () -> handler.accept(exchange));
  }

  private void authorize(HttpExchange exchange, Guard guard, Consumer<HttpExchange> handler) {
    if (guard == Guard.ANYONE || (guard == Guard.USER && isLocal(exchange))) {
      handler.accept(exchange);
    } else {
      services.authGate.guard(
          exchange,
          guard == Guard.USER ? Access::checkLogin : Access::checkRoot,
          guard == Guard.LATEST_ROOT,
          admitted -> handler.accept(exchange));
    }
  }

  /** Returns every path, with the first HTTP method that it accepts. */
  Map<String, String> routes() {
    Map<String, String> routes = new TreeMap<>();
    pages.forEach((path, page) -> routes.put(path, page.methods().split(", ", -1)[0]));
    return routes;
  }

  /**
   * Whether the client's rate limit applies to a request. It applies to all requests that programs
   * send to the store, and to unknown paths. It does not apply to those with which operators
   * examine and repair an overloaded member. Of these, membership changes run one at a time anyway,
   * and the readers of events are limited by number.
   */
  @Override
  public boolean isLimited(String path) {
    return path.startsWith("/v3") || !pages.containsKey(path);
  }

  @Override
  public void route(HttpExchange exchange) {
    Page page = pages.get(exchange.asked().path());
    if (page == null) {
      exchange.answer(
          ApiError.of(ApiError.NOT_FOUND, "balsa: nothing is at " + exchange.asked().path()));
    } else if (exchange.isPreflight()) {
      exchange.answer(Reply.ok(""));
    } else if (!page.takes(exchange.asked().method())) {
      exchange.answer(
          ApiError.of(
                  ApiError.UNIMPLEMENTED,
                  "balsa: " + exchange.asked().path() + " takes " + page.methods() + " only")
              .with(HttpResponseStatus.METHOD_NOT_ALLOWED)
              .with("Allow", page.methods()));
    } else {
      page.handler().accept(exchange);
    }
  }

  private void stream(HttpExchange exchange, Caller reader) {
    String after = exchange.asked().query().getOrDefault("after", "0");
    if (!after.matches("\\d{1,18}")) {
      exchange.answer(
          ApiError.of(ApiError.INVALID_ARGUMENT, "balsa: after must be a number, not " + after));
      return;
    }
    if (!isLocal(exchange)) {
      exchange.answer(
          ApiError.of(ApiError.PERMISSION_DENIED, "balsa: /events is for this machine only"));
      return;
    }
    int eventStreamsMax = settings.connections().eventStreamsMax();
    if (eventStreams.incrementAndGet() > eventStreamsMax) {
      eventStreams.decrementAndGet();
      exchange.answer(
          ApiError.of(
              ApiError.RESOURCE_EXHAUSTED,
              "balsa: " + eventStreamsMax + " readers of /events are here already"));
      return;
    }
    boolean withHeartbeats = "true".equals(exchange.asked().query().get("heartbeats"));
    ChannelHandlerContext context = exchange.takeOver();
    EventStream.start(
        context,
        member.events(),
        Long.parseLong(after),
        withHeartbeats,
        () -> new Access(member.store().view(), reader).refusal(Access::checkRoot) == null,
        eventStreams::decrementAndGet);
  }

  private static boolean isLocal(HttpExchange exchange) {
    return exchange.remote() instanceof InetSocketAddress remote
        && remote.getAddress().isLoopbackAddress();
  }
}
