package dev.balsa.lab.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.lab.check.NodeView;
import dev.balsa.log.directory.MemberId;
import dev.balsa.server.client.ServerReply;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeClientTest {
  private static final long TIMEOUT_MILLIS = Await.TIMEOUT.toMillis();

  private HttpServer server;
  private NodeClient client;
  private String asked = "";

  @BeforeEach
  void start() throws IOException {
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve()), 0);
    server.start();
    client = new NodeClient(1, server.getAddress(), TIMEOUT_MILLIS);
  }

  @AfterEach
  void stop() {
    client.close();
    server.stop(0);
  }

  private void answers(String path, int status, String outcome, String body) {
    server.createContext(
        path,
        exchange -> {
          asked = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          exchange.getResponseHeaders().add("X-Balsa-Outcome", outcome);
          exchange.getResponseHeaders().add("X-Balsa-Applied-Index", "7");
          exchange.getResponseHeaders().add("X-Balsa-Commit-Lag", "2");
          exchange.getResponseHeaders().add("X-Balsa-Age-Millis", "-1");
          byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
  }

  @Test
  void keysAndValuesTravelInBase64() {
    answers("/v3/kv/put", 200, "", "{\"header\": {}}");
    assertThat(client.put("VARIABLE", "HashCode", TIMEOUT_MILLIS).done()).isTrue();
    assertThat(asked).isEqualTo("{\"key\":\"VkFSSUFCTEU=\",\"value\":\"SGFzaENvZGU=\"}");
  }

  @Test
  void aReadGivesTheValue() {
    answers("/v3/kv/range", 200, "", "{\"kvs\": [{\"key\": \"YQ==\", \"value\": \"eA==\"}]}");
    Reply reply = client.range("a", TIMEOUT_MILLIS);
    assertThat(reply).isInstanceOf(Reply.Done.class);
    assertThat(((Reply.Done) reply).value()).isEqualTo("x");
    assertThat(new Reply.Done(Map.of()).value()).isNull();
  }

  @Test
  void lc35_aLocalReadComesWithItsAge() {
    answers("/v3/kv/range", 200, "", "{\"kvs\": [{\"key\": \"YQ==\", \"value\": \"eA==\"}]}");
    NodeClient.LocalValue local = client.localOrNull("a", TIMEOUT_MILLIS);
    assertThat(local).isEqualTo(new NodeClient.LocalValue("x", new ServerReply.Age(7, 2, -1)));
    assertThat(asked).contains("\"serializable\":true");
  }

  @Test
  void aRefusalIsCertainOnlyIfTheNodeSaysSo() {
    answers("/v3/kv/put", 503, "not-done", "{\"code\": 14, \"error\": \"etcdserver: no leader\"}");
    answers("/v3/kv/txn", 504, "unknown", "{\"code\": 14, \"error\": \"timed out\"}");
    assertThat(client.put("a", "b", TIMEOUT_MILLIS))
        .matches(Reply::certainlyNotDone)
        .isInstanceOf(Reply.Refused.class)
        .asString()
        .contains("etcdserver: no leader");
    assertThat(client.transaction(List.of(NodeClient.putting("a", "b")), TIMEOUT_MILLIS))
        .isEqualTo(new Reply.Refused(false, "timed out"));
  }

  @Test
  void aTransactionWhoseAnswerWasTooLongIsDone() {
    answers("/v3/kv/txn", 204, "done", "");
    List<RequestOp> operations =
        List.of(NodeClient.putting("a", "x"), RangeRequest.prefix(Bytes.utf8("b/")).withLimit(1));
    assertThat(client.transaction(operations, TIMEOUT_MILLIS).done()).isTrue();
    assertThat(asked)
        .isEqualTo(
            "{\"compare\":[],\"success\":[{\"request_put\":{\"key\":\"YQ==\",\"value\":\"eA==\"}},"
                + "{\"request_range\":{\"key\":\"Yi8=\",\"range_end\":\"YjA=\",\"limit\":\"1\","
                + "\"sort_order\":\"NONE\",\"sort_target\":\"KEY\"}}],\"failure\":[]}");
  }

  @Test
  void aVoterIsKnownByTheIdOfItsDataDirectory() throws IOException {
    long successor = MemberId.successor(3, () -> 7 << 16);
    answers(
        "/balsa/members",
        200,
        "",
        "{\"changing\": false, \"members\": [{\"id\": 2, \"kind\": \"learner\"}, {\"id\": "
            + successor
            + ", \"kind\": \"voter\"}]}");
    assertThat(client.voter(3)).isEqualTo(successor);
    assertThat(client.voter(2)).isZero();
  }

  @Test
  void whatIsNoJsonIsNoAnswer() {
    answers("/v3/kv/put", 200, "", "<html>");
    assertThat(client.put("a", "b", TIMEOUT_MILLIS)).isInstanceOf(Reply.Unreachable.class);
    assertThat(client.put("a", "b", TIMEOUT_MILLIS).certainlyNotDone()).isFalse();
  }

  @Test
  void aNodeThatIsNotThereCertainlyDidNothing() {
    server.stop(0);
    assertThat(client.put("a", "b", TIMEOUT_MILLIS).certainlyNotDone()).isTrue();
    assertThatThrownBy(client::view).isInstanceOf(IOException.class).hasMessageContaining("node 1");
  }

  @Test
  void theStatusIsRead() throws IOException {
    answers(
        "/balsa/status",
        200,
        "",
        "{\"member\": 2, \"role\": \"pre-candidate\", \"term\": 3, \"leader\": 0, \"lastIndex\": 5,"
            + " \"commitIndex\": 4, \"appliedIndex\": 4, \"lastContactMillis\": -1}");
    assertThat(client.view()).isEqualTo(new NodeView(2, "pre-candidate", 3, 0, 5, 4, 4, -1));
  }
}
