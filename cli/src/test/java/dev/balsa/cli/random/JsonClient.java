package dev.balsa.cli.random;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.CompactionResponse;
import dev.balsa.etcd.rpc.DeleteRangeResponse;
import dev.balsa.etcd.rpc.HashKVResponse;
import dev.balsa.etcd.rpc.LeaseTimeToLiveResponse;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.TxnResponse;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.faults.LocalMember;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A client of one member's JSON gateway. Its methods throw a {@link StatusRuntimeException} with
 * the member's error, or with {@code UNAVAILABLE} if the connection fails. Thread-safe.
 */
final class JsonClient {
  private record Route(String path, Message response) {}

  private static final Map<Rpc<?, ?>, Route> ROUTES =
      Map.of(
          Rpc.PUT, new Route("kv/put", PutResponse.getDefaultInstance()),
          Rpc.RANGE, new Route("kv/range", RangeResponse.getDefaultInstance()),
          Rpc.DELETE_RANGE, new Route("kv/deleterange", DeleteRangeResponse.getDefaultInstance()),
          Rpc.TXN, new Route("kv/txn", TxnResponse.getDefaultInstance()),
          Rpc.COMPACT, new Route("kv/compaction", CompactionResponse.getDefaultInstance()),
          Rpc.HASH_KV, new Route("maintenance/hashkv", HashKVResponse.getDefaultInstance()),
          Rpc.LEASE_TIME_TO_LIVE,
              new Route("lease/timetolive", LeaseTimeToLiveResponse.getDefaultInstance()));

  private static final String RESULT_PREFIX = "{\"result\":";

  private final LocalMember member;

  JsonClient(LocalMember member) {
    this.member = member;
  }

  @SuppressWarnings("unchecked") // Each route has the response type of its method.
  <Q extends Message, R extends Message> R call(Rpc<Q, R> rpc, Q request, Duration timeout) {
    Route route = Objects.requireNonNull(ROUTES.get(rpc));
    try (InputStream body = post(route.path(), List.of(request), timeout).getInputStream()) {
      return (R) parse(text(body), route.response().newBuilderForType()).build();
    } catch (IOException e) {
      throw connectionFailed(e);
    }
  }

  /** Creates watchers on one stream and passes their responses on, for about the given time. */
  void watch(List<WatchRequest> requests, Duration time, Consumer<WatchResponse> receiver) {
    long end = System.nanoTime() + time.toNanos();
    try {
      HttpURLConnection connection = post("watch", requests, time);
      try (var lines =
          new BufferedReader(
              new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
        while (System.nanoTime() < end) {
          String line = lines.readLine();
          if (line == null) {
            throw new IOException("the stream ended");
          } else if (!line.startsWith(RESULT_PREFIX)) {
            throw error(line);
          }
          String result = line.substring(RESULT_PREFIX.length(), line.length() - 1);
          receiver.accept(parse(result, WatchResponse.newBuilder()).build());
        }
      } catch (SocketTimeoutException noMoreEvents) {
        // The time is up.
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      throw connectionFailed(e);
    }
  }

  private HttpURLConnection post(String path, List<? extends Message> requests, Duration timeout)
      throws IOException {
    StringBuilder json = new StringBuilder();
    for (Message request : requests) {
      JsonFormat.printer().omittingInsignificantWhitespace().appendTo(request, json);
    }
    byte[] body = json.toString().getBytes(StandardCharsets.UTF_8);
    URI uri = URI.create("http://" + member.endpoint() + "/v3/" + path);
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(Math.toIntExact(timeout.toMillis()));
    connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setFixedLengthStreamingMode(body.length);
    connection.setDoOutput(true);
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body);
    }
    int status = connection.getResponseCode();
    if (status == HttpURLConnection.HTTP_OK) {
      return connection;
    } else if (status == HttpURLConnection.HTTP_NO_CONTENT) {
      throw Status.RESOURCE_EXHAUSTED.withDescription("response dropped").asRuntimeException();
    }
    try (InputStream error = connection.getErrorStream()) {
      if (error == null) {
        throw Status.UNKNOWN.withDescription("HTTP status " + status).asRuntimeException();
      }
      throw error(text(error));
    }
  }

  private static String text(InputStream body) throws IOException {
    return new String(body.readAllBytes(), StandardCharsets.UTF_8);
  }

  private static <B extends Message.Builder> B parse(String json, B message) {
    try {
      JsonFormat.parser().merge(json, message);
      return message;
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a member returned invalid JSON: " + e.getMessage(), e);
    }
  }

  private static StatusRuntimeException error(String json) {
    Struct body = parse(json, Struct.newBuilder()).build();
    Struct error =
        body.containsFields("code") ? body : body.getFieldsOrThrow("error").getStructValue();
    return Status.fromCodeValue((int) error.getFieldsOrThrow("code").getNumberValue())
        .withDescription(error.getFieldsOrThrow("message").getStringValue())
        .asRuntimeException();
  }

  private static StatusRuntimeException connectionFailed(IOException cause) {
    return Status.UNAVAILABLE.withDescription(cause.getMessage()).asRuntimeException();
  }
}
