package dev.balsa.server.client;

import static java.util.stream.Collectors.toMap;

import dev.balsa.core.Bytes;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.server.json.JsonException;
import dev.balsa.server.json.JsonValue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks members over their client ports. Begins with the endpoint that answered last and goes on to
 * the next one as long as it is certain that nothing has happened; a read goes on in any case. If
 * an endpoint refuses for a time ({@code Retry-After}) and no other endpoint accepts, the client
 * waits for that time and asks again, within the time for the request. Safe for use by many
 * threads.
 *
 * <p>A request fails with a {@link GatewayException}; its kind says whether the request took
 * effect.
 */
public final class GatewayClient implements AutoCloseable {
  private final List<InetSocketAddress> endpoints;
  private final EndpointFailover failover;

  /** The cluster that answered first, 0 until one has. */
  private final AtomicLong cluster;

  /**
   * Opens no connection yet.
   *
   * @throws IllegalArgumentException if there is no endpoint
   */
  public GatewayClient(List<InetSocketAddress> endpoints, ClientSettings settings) {
    this(endpoints, settings, null);
  }

  /**
   * Opens no connection yet.
   *
   * @param tls makes connections secret, see {@link ClientTls}; null for plain ones
   * @throws IllegalArgumentException if there is no endpoint
   */
  public GatewayClient(
      List<InetSocketAddress> endpoints, ClientSettings settings, @Nullable ClientTls tls) {
    this(endpoints, settings, tls, EndpointFailover::pause);
  }

  /**
   * As the others.
   *
   * @param pauseNanos how it waits
   */
  GatewayClient(
      List<InetSocketAddress> endpoints,
      ClientSettings settings,
      @Nullable ClientTls tls,
      LongConsumer pauseNanos) {
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("a client needs an endpoint");
    }
    this.endpoints = List.copyOf(endpoints);
    this.failover = new EndpointFailover(this.endpoints, settings, tls, pauseNanos);
    this.cluster = new AtomicLong();
  }

  private GatewayClient(GatewayClient other, ClientSettings settings) {
    this.endpoints = other.endpoints;
    this.failover = other.failover.with(settings);
    this.cluster = other.cluster;
  }

  /** A client with other settings that uses the connections of this one, which closes them. */
  public GatewayClient with(ClientSettings settings) {
    return new GatewayClient(this, settings);
  }

  /**
   * Logs in, and sends the token with all later requests. Does nothing while authentication is off.
   */
  public void login(String user, String password) {
    String body = new JsonWriter().text("name", user).text("password", password).end();
    try {
      failover.token =
          wrote(
              failover.ask("/v3/auth/authenticate", body, false),
              json -> JsonValue.parse(json).get("token").text());
    } catch (GatewayException.Refused refused) {
      if (!KvError.AUTH_NOT_ENABLED.text().equals(refused.getMessage())) {
        throw refused;
      }
    }
  }

  /** Writes a key. */
  public ServerReply<PutResponse> put(PutRequest request) {
    return kv("/v3/kv/put", RequestJson.put(request), true, ResponseJson::put);
  }

  /** Reads keys. */
  public ServerReply<RangeResponse> range(RangeRequest request) {
    return kv("/v3/kv/range", RequestJson.range(request), false, ResponseJson::range);
  }

  /** Deletes keys. */
  public ServerReply<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
    return kv(
        "/v3/kv/deleterange", RequestJson.deleteRange(request), true, ResponseJson::deleteRange);
  }

  /** Does a transaction. */
  public ServerReply<TxnResponse> txn(TxnRequest request) {
    return kv("/v3/kv/txn", RequestJson.txn(request), !request.isReadOnly(), ResponseJson::txn);
  }

  /** The pair of a key, linearizable. */
  public Optional<KeyValue> get(Bytes key) {
    return range(RangeRequest.of(key)).response().kvs().stream().findFirst();
  }

  /**
   * The status of the member at one endpoint.
   *
   * @throws GatewayException.NotDone if it cannot be reached
   */
  public MemberStatus status(InetSocketAddress endpoint) {
    HttpReply reply = once(endpoint, "/balsa/status");
    if (reply.status() != 200) {
      throw EndpointFailover.notDone(endpoint, true, reply.text());
    }
    return understood(endpoint, reply.text(), StatusJson::readStatus);
  }

  /** The members, as the first endpoint that answers knows them. */
  public MemberList members() {
    List<String> failures = new ArrayList<>();
    boolean answered = false;
    for (InetSocketAddress endpoint : endpoints) {
      try {
        HttpReply reply = once(endpoint, "/balsa/members");
        if (reply.status() == 200) {
          return understood(endpoint, reply.text(), StatusJson::readMembers);
        }
        failures.add(EndpointFailover.address(endpoint) + ": " + reply.text().strip());
        answered = true;
      } catch (GatewayException.NotDone silent) {
        failures.add(String.valueOf(silent.getMessage()));
      }
    }
    throw new GatewayException.NotDone(answered, String.join("; ", failures));
  }

  /** Returns the name of each member by its ID; a member that has published none has "". */
  public Map<Long, String> memberNames() {
    return wrote(
        failover.ask("/v3/cluster/member/list", "{}", false),
        text ->
            JsonValue.parse(text).get("members").elements().stream()
                .collect(toMap(each -> each.get("ID").number(), each -> each.get("name").text())));
  }

  /**
   * Changes the members.
   *
   * @param how add, promote, remove, replace or move
   * @param body the request as JSON; see docs/http-api.md
   * @return the members when the change is complete
   */
  public MemberList changeMembers(String how, String body) {
    return wrote(failover.ask("/balsa/members/" + how, body, true), StatusJson::readMembers);
  }

  /**
   * Has the leader hand over.
   *
   * @param to the next leader, 0 for the voter that has most of the log
   * @return the leader
   */
  public long transferLeadership(long to) {
    return wrote(
        failover.ask("/balsa/transfer", "{\"to\":" + to + "}", true),
        text -> JsonValue.parse(text).get("leader").number());
  }

  /**
   * Has the first endpoint that answers take a snapshot of its state.
   *
   * @return index of the last entry in it
   */
  public long takeSnapshot() {
    return wrote(
        failover.ask("/balsa/snapshot", "{}", false),
        text -> JsonValue.parse(text).get("index").number());
  }

  private static <T> T wrote(HttpReply reply, Function<String, T> reading) {
    try {
      return reading.apply(reply.text());
    } catch (JsonException e) {
      throw new GatewayException.Unknown(
          false, "an answer that is not understood: " + e.getMessage());
    }
  }

  /**
   * Asks the member at one endpoint to explain, in plain words, why it does or does not make
   * progress.
   *
   * @throws GatewayException.NotDone if it cannot be reached
   */
  public Explanation explain(InetSocketAddress endpoint) {
    HttpReply reply = once(endpoint, "/balsa/explain");
    if (reply.status() != 200) {
      throw EndpointFailover.notDone(endpoint, true, reply.text());
    }
    return understood(endpoint, reply.text(), Explanation::of);
  }

  /**
   * Whether the member at one endpoint can serve.
   *
   * @throws GatewayException.NotDone if it cannot be reached
   */
  public Health health(InetSocketAddress endpoint) {
    HttpReply reply = once(endpoint, "/health");
    return understood(
        endpoint,
        reply.text(),
        text -> {
          JsonValue json = JsonValue.parse(text);
          return new Health(json.get("health").text().equals("true"), json.get("reason").text());
        });
  }

  /**
   * Reads the events of the member at one endpoint, line by line, until the reader has enough or
   * the connection ends.
   *
   * @param after the sequence number after which to begin, 0 for all stored events
   * @param reader gets each line, as JSON; returns whether it wants more
   * @throws GatewayException.NotDone if the member cannot be reached or refuses
   */
  public void events(
      InetSocketAddress endpoint, long after, boolean heartbeats, Predicate<String> reader) {
    try (HttpConnection connection = failover.open(endpoint, failover.deadlineNanos())) {
      connection.send(
          "GET", "/events?after=" + after + "&heartbeats=" + heartbeats, "", failover.token);
      HttpReply reply = connection.lines(failover.deadlineNanos(), reader);
      if (reply.status() != 200) {
        throw EndpointFailover.notDone(endpoint, true, reply.text());
      }
    } catch (IOException e) {
      throw EndpointFailover.notDone(endpoint, false, String.valueOf(e.getMessage()));
    }
  }

  /** Closes the connections. */
  @Override
  public void close() {
    failover.close();
  }

  private <T> ServerReply<T> kv(
      String path, String body, boolean write, Function<JsonValue, T> response) {
    HttpReply reply = failover.ask(path, body, write);
    try {
      JsonValue json = JsonValue.parse(reply.text());
      JsonValue header = json.get("header");
      refuseAnotherCluster(header.get("cluster_id").number(), write);
      return new ServerReply<>(
          response.apply(json),
          header.get("cluster_id").number(),
          header.get("member_id").number(),
          header.get("revision").number(),
          header.get("raft_term").number(),
          age(reply));
    } catch (JsonException e) {
      throw new GatewayException.Unknown(
          false, "an answer that is not understood: " + e.getMessage());
    }
  }

  /** Endpoints of two clusters would give answers that do not belong together. */
  private void refuseAnotherCluster(long answered, boolean write) {
    // A member that has not been let into a cluster yet has no id.
    if (answered == 0 || cluster.compareAndSet(0, answered) || cluster.get() == answered) {
      return;
    }
    String text =
        String.format(
            "the endpoints %s belong to different clusters: %016x answered before, and %016x now;"
                + " name those of one cluster",
            endpoints.stream().map(EndpointFailover::address).toList(), cluster.get(), answered);
    if (write) {
      throw new GatewayException.Unknown(true, text + "; the latter has taken the write");
    }
    throw new GatewayException.Refused(0, text);
  }

  private static ServerReply.@Nullable Age age(HttpReply reply) {
    String applied = reply.header("x-balsa-applied-index");
    if (applied.isEmpty()) {
      return null;
    }
    try {
      return new ServerReply.Age(
          Long.parseLong(applied),
          Long.parseLong(reply.header("x-balsa-commit-lag")),
          Long.parseLong(reply.header("x-balsa-age-millis")));
    } catch (NumberFormatException e) {
      throw new JsonException("headers that are no numbers: " + reply.headers());
    }
  }

  private HttpReply once(InetSocketAddress endpoint, String path) {
    long deadlineNanos = failover.deadlineNanos();
    try (HttpConnection connection = failover.open(endpoint, deadlineNanos)) {
      connection.send("GET", path, "", failover.token);
      return connection.receive(deadlineNanos);
    } catch (IOException e) {
      throw EndpointFailover.notDone(endpoint, false, String.valueOf(e.getMessage()));
    }
  }

  private static <T> T understood(
      InetSocketAddress endpoint, String text, Function<String, T> reading) {
    try {
      return reading.apply(text);
    } catch (JsonException e) {
      throw EndpointFailover.notDone(
          endpoint,
          false,
          "this is no client port of Balsa, or of another version: " + e.getMessage());
    }
  }
}
