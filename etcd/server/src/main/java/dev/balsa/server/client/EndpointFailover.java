package dev.balsa.server.client;

import dev.balsa.server.json.JsonException;
import dev.balsa.server.json.JsonValue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks one endpoint after the other until one has answered, and keeps connections for the next
 * requests. Safe for use by many threads.
 */
final class EndpointFailover implements AutoCloseable {
  /*
   * One call writes at most once. A write is sent again only if it is certain that it did not happen
   * and never will: it never left, because no connection was made, or the member says "not-done",
   * which is final. Etcd's own client sends a write again in the first case alone, since no etcd
   * server says the second. After anything else (no answer, a broken connection, an error of
   * a proxy) the outcome is unknown, and the caller decides.
   */

  private static final int DEADLINE_EXCEEDED = 4;
  private static final int RESOURCE_EXHAUSTED = 8;
  private static final int UNAVAILABLE = 14;

  private final List<InetSocketAddress> endpoints;
  private final ClientSettings settings;
  private final @Nullable ClientTls tls;
  private final LongConsumer pauseNanos;
  private final List<IdleConnections> idle;
  private volatile int preferred;
  volatile @Nullable String token;

  EndpointFailover(
      List<InetSocketAddress> endpoints,
      ClientSettings settings,
      @Nullable ClientTls tls,
      LongConsumer pauseNanos) {
    this.endpoints = endpoints;
    this.settings = settings;
    this.tls = tls;
    this.pauseNanos = pauseNanos;
    this.idle = endpoints.stream().map(each -> new IdleConnections()).toList();
  }

  private EndpointFailover(EndpointFailover other, ClientSettings settings) {
    this.endpoints = other.endpoints;
    this.settings = settings;
    this.tls = other.tls;
    this.pauseNanos = other.pauseNanos;
    this.idle = other.idle;
    this.preferred = other.preferred;
    this.token = other.token;
  }

  /** The same endpoints and connections with other settings. */
  EndpointFailover with(ClientSettings others) {
    return new EndpointFailover(this, others);
  }

  /** Asks; begins another round if an endpoint says when, and there is time until then. */
  HttpReply ask(String path, String body, boolean write) {
    long deadlineNanos = deadlineNanos();
    while (true) {
      List<String> failures = new ArrayList<>();
      long retrySeconds = 0;
      boolean answered = false;
      int first = preferred;
      for (int tried = 0; tried < endpoints.size(); tried++) {
        int endpoint = (first + tried) % endpoints.size();
        HttpReply reply;
        try {
          long patience = patience(deadlineNanos, endpoints.size() - tried, write);
          reply = exchange(endpoint, path, body, write, deadlineNanos, patience);
        } catch (IOException e) {
          failures.add(failure(endpoint, String.valueOf(e.getMessage())));
          continue;
        }
        if (reply.status() == 200) {
          preferred = endpoint;
          return reply;
        }
        failures.add(failure(endpoint, refusal(reply, write)));
        answered = true;
        retrySeconds = sooner(retrySeconds, reply.retrySeconds());
      }
      long waitNanos = TimeUnit.SECONDS.toNanos(retrySeconds);
      if (waitNanos == 0 || !settings.retries() || waitNanos >= deadlineNanos - System.nanoTime()) {
        throw new GatewayException.NotDone(
            answered, "nothing was done: " + String.join("; ", failures));
      }
      pauseNanos.accept(waitNanos);
    }
  }

  private HttpReply exchange(
      int endpoint, String path, String body, boolean write, long deadlineNanos, long patienceNanos)
      throws IOException {
    HttpConnection kept = idle.get(endpoint).take();
    HttpConnection connection = kept == null ? open(endpoints.get(endpoint), deadlineNanos) : kept;
    try {
      connection.send("POST", path, body, token);
      HttpReply reply = connection.receive(patienceNanos);
      idle.get(endpoint).give(connection);
      return reply;
    } catch (IOException e) {
      connection.close();
      if (write) {
        throw new GatewayException.Unknown(
            false,
            failure(endpoint, String.valueOf(e.getMessage()))
                + " after the request was sent; it may have been applied");
      }
      throw e;
    }
  }

  private static long sooner(long seconds, long others) {
    return seconds == 0 || others == 0 ? Math.max(seconds, others) : Math.min(seconds, others);
  }

  /** Waits; a request that is interrupted meanwhile is not done. */
  static void pause(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new GatewayException.NotDone(
          true, "nothing was done: interrupted before the next attempt");
    }
  }

  /** The reason to try the next endpoint, or an exception if that would be wrong or useless. */
  private static String refusal(HttpReply reply, boolean write) {
    String outcome = reply.header("x-balsa-outcome");
    if (outcome.equals("done")) {
      throw new GatewayException.AnswerLost(
          "it was done, but its answer was not sent, because it is long and the member is busy");
    }
    JsonValue json;
    try {
      json = JsonValue.parse(reply.text());
    } catch (JsonException e) {
      String said = "HTTP status " + reply.status() + ": " + reply.text().strip();
      if (write && reply.status() >= 500) {
        throw new GatewayException.Unknown(true, said);
      }
      throw new GatewayException.Refused(0, said);
    }
    int code = (int) json.get("code").number();
    String message = json.get("error").text();
    boolean passing =
        code == UNAVAILABLE || code == RESOURCE_EXHAUSTED || code == DEADLINE_EXCEEDED;
    boolean refused = !passing && reply.status() < 500;
    if (write && !outcome.equals("not-done") && (!refused || outcome.equals("unknown"))) {
      throw new GatewayException.Unknown(true, message);
    }
    if (refused) {
      throw new GatewayException.Refused(code, message);
    }
    return message;
  }

  /** A new connection, for callers that do not share one. */
  HttpConnection open(InetSocketAddress endpoint, long deadlineNanos) throws IOException {
    long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (leftMillis <= 0) {
      throw new IOException("no time was left to try");
    }
    int timeoutMillis = (int) Math.min(leftMillis, settings.connectTimeoutMillis());
    return HttpConnection.open(
        endpoint,
        timeoutMillis,
        (int) Math.min(leftMillis, Integer.MAX_VALUE),
        settings.replyBytesMax(),
        tls == null ? null : tls.sockets());
  }

  /** A read that one member does not answer has time left for the others. */
  private static long patience(long deadlineNanos, int endpointsLeft, boolean write) {
    long now = System.nanoTime();
    return write ? deadlineNanos : now + (deadlineNanos - now) / endpointsLeft;
  }

  /** When a request that begins now has to be over. */
  long deadlineNanos() {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.requestTimeoutMillis());
  }

  private String failure(int endpoint, String why) {
    return address(endpoints.get(endpoint)) + ": " + why;
  }

  static GatewayException.NotDone notDone(
      InetSocketAddress endpoint, boolean answered, String why) {
    return new GatewayException.NotDone(answered, address(endpoint) + ": " + why.strip());
  }

  static String address(InetSocketAddress endpoint) {
    return endpoint.getHostString() + ":" + endpoint.getPort();
  }

  /** Closes the connections. */
  @Override
  public void close() {
    idle.forEach(IdleConnections::close);
  }
}
