package dev.balsa.server;

import dev.balsa.kv.auth.Access;
import dev.balsa.server.auth.AuthGate;
import dev.balsa.server.events.EventHub;
import dev.balsa.server.gateway.GatewayPaths;
import dev.balsa.server.gateway.JsonCall;
import dev.balsa.server.gateway.JsonLimits;
import dev.balsa.server.http.HttpExchange;
import dev.balsa.server.http.Reply;
import dev.balsa.server.http.WorkerPool;
import dev.balsa.server.metrics.MetricsService;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.RpcMethod;
import dev.balsa.server.services.EventStream;
import dev.balsa.server.services.HealthService;
import dev.balsa.server.services.MemberService;
import dev.balsa.server.services.StatusService;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Chooses the handler for a path. */
public final class Router {
  /**
   * The handler of a path.
   *
   * @param methods the methods, as in the header {@code Allow}
   */
  private record Page(String methods, Answering answering) {
    boolean takes(String method) {
      return List.of(methods.split(", ")).contains(method);
    }
  }

  private interface Answering {
    void answer(HttpExchange exchange);
  }

  private final Map<String, Page> pages = new HashMap<>();
  private final EventHub events;
  private final int eventStreamsMax;
  private final AtomicInteger eventStreams = new AtomicInteger();

  /** Answers health checks and shows metrics, and nothing else. */
  Router(ServedMember member, ServerSettings settings, MetricsService metrics) {
    this.events = member.events();
    this.eventStreamsMax = settings.connections().eventStreamsMax();
    new HealthService(member, settings)
        .pages()
        .forEach((path, page) -> pages.put(path, new Page("GET, HEAD", page::accept)));
    pages.put("/metrics", new Page("GET, HEAD", metrics::metrics));
  }

  /** Answers everything. */
  Router(
      ServedMember member,
      ServerSettings settings,
      WorkerPool workers,
      EtcdServices services,
      JsonLimits json) {
    this(member, settings, services.metrics());
    MethodTable methods = services.methods();
    AuthGate auth = services.authGate;

    StatusService status = new StatusService(member, services.watches);

    for (RpcMethod method :
        settings.services().gateway() ? methods.methods() : List.<RpcMethod>of()) {
      Page page =
          new Page(
              "POST", exchange -> new JsonCall(method, exchange, workers, json).start(methods));
      GatewayPaths.of(method.name()).forEach(path -> pages.put(path, page));
    }
    MemberService members = new MemberService(member);
    pages.put("/balsa/members", new Page("GET, HEAD", members::list));
    pages.put("/balsa/members/add", new Page("POST", members::add));
    pages.put("/balsa/members/promote", new Page("POST", members::promote));
    pages.put("/balsa/members/remove", new Page("POST", members::remove));
    pages.put("/balsa/members/replace", new Page("POST", members::replace));
    pages.put("/balsa/members/move", new Page("POST", members::move));
    pages.put("/balsa/snapshot", new Page("POST", members::snapshot));
    pages.put("/balsa/transfer", new Page("POST", members::transfer));
    pages.put("/balsa/explain", new Page("GET, HEAD", status::explain));
    pages.put("/version", new Page("GET, HEAD", status::version));
    pages.put("/balsa/status", new Page("GET, HEAD", status::balsa));
    pages.put("/events", new Page("GET", this::stream));
    pages.replaceAll((path, page) ->
        path.startsWith("/balsa/") || path.equals("/events") ? guarded(path, page, auth) : page);
  }

  /** Balsa's own paths need the role root, except those that describe the member. */
  private static Page guarded(String path, Page page, AuthGate auth) {
    boolean describes = List.of("/balsa/status", "/balsa/explain", "/balsa/members").contains(path);
    boolean changesCluster = path.startsWith("/balsa/members/") || path.equals("/balsa/transfer");
    return new Page(
        page.methods(),
        exchange -> {
          // A login needs a leader, and an operator must be able to ask why there is none.
          if (describes && isLocal(exchange)) {
            page.answering().answer(exchange);
          } else {
            auth.guard(
                exchange,
                describes ? Access::checkLogin : Access::checkRoot,
                changesCluster,
                () -> page.answering().answer(exchange));
          }
        });
  }

  /**
   * Whether the client's rate limit applies to a request. It applies to all requests that programs
   * send to the store, and to unknown paths. It does not apply to those with which operators
   * examine and repair an overloaded member. Of these, membership changes run one at a time anyway,
   * and the readers of events are limited by number.
   */
  public boolean isLimited(String path) {
    return path.startsWith("/v3") || !pages.containsKey(path);
  }

  /** Has a request answered. */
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
      page.answering().answer(exchange);
    }
  }

  private void stream(HttpExchange exchange) {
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
        context, events, Long.parseLong(after), withHeartbeats, eventStreams::decrementAndGet);
  }

  private static boolean isLocal(HttpExchange exchange) {
    return exchange.remote() instanceof InetSocketAddress remote
        && remote.getAddress().isLoopbackAddress();
  }
}
