package dev.balsa.lab.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.TextFormat;
import dev.balsa.etcd.admin.Explanation;
import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.Membership;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.lab.FakeMember;
import dev.balsa.testing.Await;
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

/** Tests cluster discovery, including wrong and unreachable addresses. */
class ClusterSearchTest {
  private static final String STATUS =
      """
      member:1 cluster:'00000000000000c1' phase:'running' role:'leader' term:3 leader:1
      last_index:9 durable_index:9 commit_index:9 applied_index:9
      followers{member:2 match_index:9 heard_millis:20}
      followers{member:3 match_index:4 heard_millis:60000}
      members{
        members{id:1 etcd_id:'a1' etcd_name:'infra1' address:'a:1' kind:'voter'}
        members{id:2 etcd_id:'2' address:'a:2' kind:'voter'}
        members{id:3 etcd_id:'3' address:'a:3' kind:'voter'}
        members{id:1073741824 etcd_id:'9bd7' address:'a:4' kind:'learner'}
      }
      """;

  private final List<FakeMember> servers = new ArrayList<>();

  @AfterEach
  void close() {
    servers.forEach(FakeMember::close);
  }

  private FakeMember server() throws IOException {
    servers.add(new FakeMember());
    return servers.getLast();
  }

  private static EtcdClient client(InetSocketAddress port) {
    return new EtcdClient(
        port,
        ClientSettings.DEFAULT
            .withConnectTimeout(Await.LONG_TIMEOUT)
            .withRequestTimeout(Await.LONG_TIMEOUT));
  }

  private InetSocketAddress leader() throws IOException {
    MemberStatus status = TextFormat.parse(STATUS, MemberStatus.class);
    return server()
        .respond(AdminRpc.STATUS, status)
        .respond(AdminRpc.EXPLAIN, Explanation.newBuilder().addLines("Member 1 leads.").build())
        .address();
  }

  @Test
  void discoversMembersAndReportsUnreachableAddresses() throws IOException {
    InetSocketAddress one = leader();
    InetSocketAddress other = server().address();
    InetSocketAddress unused =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
    ClusterSearch found =
        ClusterSearch.among(List.of(unused, other, one), ClusterSearchTest::client);
    assertThat(found.members())
        .containsExactly(
            new ObservedMember(1, "infra1", "a:1", false, one),
            new ObservedMember(2, "2", "a:2", false, null),
            new ObservedMember(3, "3", "a:3", false, null),
            new ObservedMember(1L << 30, "9bd7", "a:4", true, null));
    assertThat(found.clusters()).containsExactly(Map.entry(one, "00000000000000c1"));
    assertThat(found.unreachable()).containsOnlyKeys(unused, other);
    assertThat(found.unreachable().get(unused)).contains("refused");
    assertThat(found.unreachable().get(other)).contains("not a Balsa member");
  }

  @Test
  @SystemTest
  void followsLateMemberOnlyIfInSameCluster() throws Exception {
    List<ObservedMember> voters =
        List.of(
            new ObservedMember(1, "1", "a:1", false, null),
            new ObservedMember(2, "2", "a:2", false, null));
    try (ClusterEvents events = ClusterEvents.follow(voters, null, ClusterSearchTest::client)) {
      MemberStatus foreign =
          MemberStatus.newBuilder().setMember(2).setCluster("00000000000000c2").build();
      InetSocketAddress foreignAddress = server().respond(AdminRpc.STATUS, foreign).address();
      events.await(foreignAddress, "00000000000000c1");
      events.await(leader(), "00000000000000c1");
      List<Long> told = new ArrayList<>();
      for (long place = 0; told.size() < 2; ) {
        ClusterEvents.Batch portion = events.from(place);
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
  void infersUnpolledMembersFromLeader() throws Exception {
    ClusterSearch found = ClusterSearch.among(List.of(leader()), ClusterSearchTest::client);
    try (ClusterEvents events =
        ClusterEvents.follow(found.members(), null, ClusterSearchTest::client)) {
      Map<Long, JsonNode> states = new HashMap<>();
      for (long place = 0; states.size() < 4; ) {
        ClusterEvents.Batch portion = events.from(place);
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
  void memberKeepsItsNameWhileThePolledOneHasForgottenIt() throws IOException {
    MembershipEvents membership =
        new MembershipEvents(
            List.of(new ObservedMember(1, "infra1", "a:1", false, null)), new NodeNumbers());
    Membership list = TextFormat.parse("members{id:1 etcd_id:'a1'}", Membership.class);
    assertThat(membership.update(list, 0).orElseThrow().toString()).contains("infra1");
  }
}
