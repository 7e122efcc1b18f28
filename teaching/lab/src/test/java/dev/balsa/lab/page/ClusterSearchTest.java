package dev.balsa.lab.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.server.client.ClientSettings;
import dev.balsa.server.client.GatewayClient;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Client ports of a cluster, one of them wrong, one of a member that is down. */
class ClusterSearchTest {
  private static final String STATUS =
      """
      {"version":"1","member":1,"cluster":"00000000000000c1","directory":"d1","boot":1,"phase":"running",\
      "role":"leader","term":3,"leader":1,"lastIndex":9,"durableIndex":9,"commitIndex":9,"appliedIndex":9,\
      "lastContactMillis":0,"diskFull":false,"witness":false,"followers":[\
      {"member":2,"matchIndex":9,"heardMillis":20},{"member":3,"matchIndex":4,"heardMillis":60000}],\
      "store":{"revision":1,"keys":0,"sizeBytes":0,"hash":"00"},"links":[]}\
      """;
  private static final String MEMBERS =
      """
      {"index":0,"changing":false,"members":[{"id":1,"address":"a:1","kind":"voter"},\
      {"id":2,"address":"a:2","kind":"voter"},{"id":3,"address":"a:3","kind":"voter"},\
      {"id":17592186044416,"address":"a:4","kind":"learner"}]}\
      """;

  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void close() {
    servers.forEach(server -> server.stop(0));
  }

  /** Answers with a text at each path, and with status 404 elsewhere. */
  private InetSocketAddress serve(Map<String, String> texts) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    texts.forEach((path, text) ->
        server.createContext(
            path,
            exchange -> {
              try (exchange) {
                exchange.sendResponseHeaders(200, text.length());
                exchange.getResponseBody().write(text.getBytes(UTF_8));
              }
            }));
    server.start();
    servers.add(server);
    return server.getAddress();
  }

  private static GatewayClient client(InetSocketAddress port) {
    return new GatewayClient(List.of(port), new ClientSettings(120_000, 120_000, 1 << 20, true));
  }

  private InetSocketAddress leader() throws IOException {
    return serve(
        Map.of(
            "/balsa/status",
            STATUS,
            "/balsa/members",
            MEMBERS,
            "/v3/cluster/member/list",
            "{\"members\":[{\"ID\":\"1\",\"name\":\"infra1\"}]}",
            "/balsa/explain",
            "{\"member\":1,\"lines\":[\"Member 1 is the leader.\"]}"));
  }

  @Test
  void oneMemberKnowsTheOthersAndWhatDoesNotAnswerIsNamed() throws IOException {
    InetSocketAddress one = leader();
    InetSocketAddress other = serve(Map.of("/", "<html>hello"));
    InetSocketAddress nobody =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
    ClusterSearch found =
        ClusterSearch.among(List.of(nobody, other, one), ClusterSearchTest::client);
    assertThat(found.members())
        .containsExactly(
            new ObservedMember(1, "infra1", "a:1", false, one),
            new ObservedMember(2, "2", "a:2", false, null),
            new ObservedMember(3, "3", "a:3", false, null),
            new ObservedMember(1L << 44, "100000000000", "a:4", true, null));
    assertThat(found.clusters()).containsExactly(Map.entry(one, "00000000000000c1"));
    assertThat(found.silent()).containsOnlyKeys(nobody, other);
    assertThat(found.silent().get(nobody)).contains("refused");
    assertThat(found.silent().get(other)).contains("no client port of Balsa");
  }

  @Test
  @SystemTest
  void whoAnswersLaterIsFollowedIfItIsOfThisCluster() throws Exception {
    List<ObservedMember> voters =
        List.of(
            new ObservedMember(1, "1", "a:1", false, null),
            new ObservedMember(2, "2", "a:2", false, null));
    try (ClusterEvents events = ClusterEvents.follow(voters, null, ClusterSearchTest::client)) {
      InetSocketAddress stranger =
          serve(
              Map.of("/balsa/status", STATUS.replace("00c1", "00c2").replace("er\":1", "er\":2")));
      events.await(stranger, "00000000000000c1");
      events.await(leader(), "00000000000000c1");
      List<Long> told = new ArrayList<>();
      for (long place = 0; told.size() < 2; ) {
        ClusterEvents.Portion portion = events.from(place);
        place = portion.next();
        portion.lines().stream()
            .map(Recording.JSON::readTree)
            .filter(line -> line.path("kind").asString().equals("facts"))
            .forEach(line -> told.add(line.path("node").asLong()));
      }
      assertThat(told).containsOnly(1L);
    }
  }

  @Test
  @SystemTest
  void aMemberThatNobodyAsksIsShownAsItsLeaderSeesIt() throws Exception {
    ClusterSearch found = ClusterSearch.among(List.of(leader()), ClusterSearchTest::client);
    try (ClusterEvents events =
        ClusterEvents.follow(found.members(), null, ClusterSearchTest::client)) {
      Map<Long, JsonNode> states = new HashMap<>();
      for (long place = 0; states.size() < 4; ) {
        ClusterEvents.Portion portion = events.from(place);
        place = portion.next();
        portion.lines().stream()
            .map(Recording.JSON::readTree)
            .filter(line -> line.path("kind").asString().equals("state"))
            .forEach(line -> states.put(line.path("node").asLong(), line));
      }
      assertThat(states.values())
          .extracting(
              line -> line.path("node").asLong(),
              line -> line.path("running").asBoolean(),
              line -> line.path("last").asLong(),
              line -> line.path("inferred").asBoolean())
          .containsExactlyInAnyOrder(
              tuple(1L, true, 9L, false),
              tuple(2L, true, 9L, true),
              tuple(3L, false, 4L, true),
              tuple(4L, false, 0L, true));
    }
  }

  @Test
  void aDiagnosisNamesMembersInsteadOfTheirIds() {
    MembershipEvents membership =
        new MembershipEvents(
            List.of(new ObservedMember(1, "infra$1", "a:1", false, null)), new NodeNumbers());
    assertThat(membership.withNames("Member 1 has 1 entry; member 1~0a has none, nor member 12."))
        .isEqualTo("Member infra$1 has 1 entry; member infra$1 has none, nor member 12.");
  }
}
