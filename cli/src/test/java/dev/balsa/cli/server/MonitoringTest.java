package dev.balsa.cli.server;

import static dev.balsa.cli.server.EtcdFixture.TIMEOUT;
import static dev.balsa.cli.server.EtcdFixture.initialCluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.balsa.cli.RangeDeletion;
import dev.balsa.cli.Run;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.AlarmRequest;
import dev.balsa.etcd.rpc.AlarmResponse;
import dev.balsa.etcd.rpc.AlarmType;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.CompactionResponse;
import dev.balsa.etcd.rpc.DefragmentRequest;
import dev.balsa.etcd.rpc.DefragmentResponse;
import dev.balsa.etcd.rpc.DowngradeRequest;
import dev.balsa.etcd.rpc.DowngradeResponse;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@SystemTest
class MonitoringTest {
  /**
   * The series that the alerts and the dashboard of etcd's contrib/mixin read, as of August 2026.
   */
  private static final String MIXIN =
      """
      etcd_disk_backend_commit_duration_seconds_bucket
      etcd_disk_wal_fsync_duration_seconds_bucket
      etcd_mvcc_db_total_size_in_bytes
      etcd_mvcc_db_total_size_in_use_in_bytes
      etcd_network_client_grpc_received_bytes_total
      etcd_network_client_grpc_sent_bytes_total
      etcd_network_peer_received_bytes_total
      etcd_network_peer_round_trip_time_seconds_bucket
      etcd_network_peer_sent_bytes_total
      etcd_network_peer_sent_failures_total
      etcd_server_has_leader
      etcd_server_leader_changes_seen_total
      etcd_server_proposals_applied_total
      etcd_server_proposals_committed_total
      etcd_server_proposals_failed_total
      etcd_server_proposals_pending
      etcd_server_quota_backend_bytes
      grpc_server_handled_total
      grpc_server_handling_seconds_bucket
      grpc_server_started_total
      process_resident_memory_bytes
      """;

  @TempDir Path directory;
  private EtcdFixture a;
  private EtcdFixture b;

  @BeforeEach
  void choosePorts() {
    List<EtcdFixture> all = EtcdFixture.of(directory, 2);
    a = all.get(0);
    b = all.get(1);
  }

  @AfterEach
  void stop() {
    List.of(b, a).forEach(EtcdFixture::close);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void everySeriesOfEtcdsMixinHasAValue() throws Exception {
    a.start("--metrics=extensive", "--quota-backend-bytes=1000000").ready();
    a.add(b.peerUrl(), true);
    b.start("--initial-cluster-state=existing", initialCluster(a, b)).ready();
    a.put("k", "v");
    assertThatThrownBy(() -> a.grpc().call(Rpc.PUT, PutRequest.getDefaultInstance(), TIMEOUT))
        .hasMessageContaining("key is not provided");
    String metrics = a.http("GET /metrics");
    MIXIN
        .lines()
        .forEach(name -> assertThat(metrics).containsPattern("\n" + name + "(\\{.*})? \\d"));
    assertThat(metrics.lines())
        .contains(
            "etcd_server_has_leader 1",
            "etcd_network_active_peers{Local=\"%x\",Remote=\"%x\"} 1".formatted(a.id(), b.id()),
            "etcd_server_leader_changes_seen_total 1",
            "etcd_debugging_mvcc_keys_total 1",
            "etcd_server_quota_backend_bytes 1000000",
            "grpc_server_started_total{grpc_method=\"Put\","
                + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 2");
    assertThat(metrics)
        .containsPattern("wal_fsync_duration_seconds_bucket\\{le=\"8.192\"} [1-9]")
        .containsPattern("process_open_fds [1-9]")
        .containsPattern("backend_commit_duration_seconds_count [1-9]")
        .containsPattern("peer_sent_bytes_total\\{To=\"" + Long.toHexString(b.id()) + "\"} [1-9]");
  }

  @Test
  void auditLogOfEveryMemberNamesTheClient() throws Exception {
    Path first = directory.resolve("a.log");
    Path second = directory.resolve("b.log");
    a.start("--audit-log=" + first).ready();
    a.add(b.peerUrl(), true);
    a.put("k", "secret");
    b.start("--initial-cluster-state=existing", initialCluster(a, b), "--audit-log=" + second)
        .ready();
    String put = "\"address\":\"127.0.0.1\",\"put\":[\"k\"]}";
    Await.until(
        "both lines",
        () -> Files.readString(first).contains(put) && Files.readString(second).contains(put));
    assertThat(Files.readString(first))
        .containsPattern("Cluster/MemberAdd.*\"address\":\"127.0.0.1\"")
        .contains("\"learners\":[\"%x\"]".formatted(b.id()))
        .doesNotContain("secret");
  }

  @Test
  void deletionAboveTheMemoryQuotaIsCountedAndSucceedsInParts() throws Exception {
    a.start("--quota-memory-bytes=4KiB").ready();
    for (int i = 0; i < 30; i++) {
      a.put("k" + i, "v");
    }
    RangeDeletion.deleteRange(a.grpc(), ByteString.copyFromUtf8("k"), ByteString.copyFromUtf8("l"));
    assertThat(metric("balsa_store_keys")).isZero();
    assertThat(a.http("GET /metrics"))
        .containsPattern("balsa_limit_reached_total\\{limit=\"write_size\"} [1-9]");
  }

  @Test
  void alarmsShowInStatusAndHealthUnlessExcluded() throws Exception {
    a.start("--quota-backend-bytes=10000").ready();
    assertThat(a.http("GET /readyz?verbose"))
        .contains("[+]linearizable_read ok\n")
        .endsWith("\nok\n");
    alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE);
    alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.CORRUPT);
    assertThat(a.status().getErrorsList()).contains("memberID:1 alarm:NOSPACE");
    assertThat(alarm(AlarmRequest.AlarmAction.GET, AlarmType.NONE).getAlarmsList()).hasSize(2);
    assertThat(a.http("GET /health?exclude=CORRUPT")).contains(" 503 ", "ALARM NOSPACE");
    assertThat(a.http("GET /health?exclude=CORRUPT&exclude=NOSPACE")).contains(" 200 ");
    assertThat(a.http("GET /readyz/data_corruption")).contains(" 503 ");
    assertThat(a.http("GET /readyz?exclude=data_corruption")).contains(" 200 ");
    alarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.CORRUPT);
    assertThat(a.http("GET /readyz")).contains(" 200 ");
  }

  @Test
  void corruptAlarmRejectsWritesUntilDisarmed() throws Exception {
    a.start().ready();
    a.put("k", "v");
    alarm(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.CORRUPT);
    assertThat(Run.client("put", "k", "refused", "--endpoints=127.0.0.1:" + a.clientPort).err())
        .contains("corrupt cluster");
    assertThat(a.get("k")).isEqualTo("v");
    alarm(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.CORRUPT);
    a.put("k", "w");
  }

  @ParameterizedTest
  @EnumSource(names = {"NOSPACE", "CORRUPT"})
  void explainsAlarmOfClientUntilDisarmed(AlarmType type) throws Exception {
    a.start().ready();
    alarm(AlarmRequest.AlarmAction.ACTIVATE, type);
    assertThat(explain()).contains("raised the " + type + " alarm", "etcdctl alarm disarm");
    assertThat(metric("balsa_store_alarms")).isOne();
    alarm(AlarmRequest.AlarmAction.DEACTIVATE, type);
    assertThat(explain()).doesNotContain("alarm");
    assertThat(a.http("GET /health")).contains(" 200 ");
  }

  @Test
  void explainsQuotaAlarmUntilItsAdviceIsFollowed() throws Exception {
    a.start("--quota-backend-bytes=10000", "--keep-history").ready();
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 100; i++) {
                a.put("k" + i, "v");
              }
            })
        .hasMessageContaining("database space exceeded");
    assertThat(a.http("GET /health")).contains("ALARM NOSPACE");
    assertThat(explain()).contains("quota of 10000 bytes", "etcdctl compact", "configured quota");
    assertThat(metric("balsa_store_alarms")).isOne();
    RangeDeletion.deleteRange(a.grpc(), ByteString.copyFromUtf8("k"), ByteString.copyFromUtf8("l"));
    assertThat(a.http("GET /health")).contains("ALARM NOSPACE");
    a.grpc()
        .call(
            Rpc.write("etcdserverpb.KV/Compact", CompactionResponse.getDefaultInstance()),
            CompactionRequest.newBuilder()
                .setRevision(a.status().getHeader().getRevision())
                .build(),
            TIMEOUT);
    assertThat(a.http("GET /health")).contains(" 200 ");
    assertThat(explain()).contains("NOSPACE", "next write").doesNotContain("etcdctl compact");
    assertThat(metric("balsa_store_alarms")).isZero();
    a.put("k", "v");
    assertThat(explain()).doesNotContain("NOSPACE");
  }

  @Test
  void explainsLearnerUntilItsAdviceIsFollowed() throws Exception {
    a.start().ready();
    a.add(b.peerUrl(), true);
    b.start("--initial-cluster-state=existing", initialCluster(a, b)).ready();
    assertThat(b.http("GET /readyz")).contains("[-]non_learner");
    String endpoints = "--endpoints=127.0.0.1:" + b.clientPort;
    String advice = Run.client("explain", endpoints).out();
    assertThat(advice).contains("is a learner");
    String id = advice.replaceAll("(?s).*'balsa member promote (\\w+)'.*", "$1");
    assertThat(Run.client("member", "promote", id, endpoints).code()).isZero();
    Await.until("readiness", () -> b.http("GET /readyz").contains(" 200 "));
    assertThat(Run.client("explain", endpoints).out()).doesNotContain("learner");
  }

  private String explain() {
    return Run.client("explain", "--endpoints=127.0.0.1:" + a.clientPort).out();
  }

  private AlarmResponse alarm(AlarmRequest.AlarmAction action, AlarmType type) {
    return a.grpc()
        .call(
            Rpc.write("etcdserverpb.Maintenance/Alarm", AlarmResponse.getDefaultInstance()),
            AlarmRequest.newBuilder().setAction(action).setMemberID(1).setAlarm(type).build(),
            TIMEOUT);
  }

  @Test
  void leaderlessMemberIsLiveButNotHealthy() throws Exception {
    a.start(initialCluster(a, b));
    assertThat(a.http("GET /health")).contains(" 503 ", "RAFT NO LEADER");
    assertThat(a.http("GET /health?serializable=true")).contains(" 200 ");
    assertThat(a.http("GET /livez")).contains(" 200 ");
  }

  @Test
  void defragmentShrinksTheTables() throws Exception {
    a.start("--store-memory-bytes=0", "--snapshot-every=1KiB").ready();
    for (int i = 0; i < 3; i++) {
      a.put("k", "v".repeat(100_000));
    }
    Await.until("the values are in tables", () -> metric("balsa_tables_bytes") > 300_000);
    a.put("k", "v");
    long revision = a.status().getHeader().getRevision();
    a.grpc().call(Rpc.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
    // Cleaning uses only a compaction that is in a snapshot.
    a.put("other", "v".repeat(2_000));
    a.grpc()
        .call(
            Rpc.write(
                "etcdserverpb.Maintenance/Defragment", DefragmentResponse.getDefaultInstance()),
            DefragmentRequest.getDefaultInstance(),
            TIMEOUT);
    Await.until("the old values are gone", () -> metric("balsa_tables_bytes") < 100_000);
    assertThat(metric("balsa_tables_written_bytes_total")).isGreaterThan(300_000);
  }

  private long metric(String name) throws IOException {
    return Long.parseLong(a.http("GET /metrics").split("\n" + name + " ", 2)[1].split("\n", 2)[0]);
  }

  @Test
  void downgradeIsRejected() throws Exception {
    a.start();
    assertThatThrownBy(() ->
            a.grpc()
                .call(
                    Rpc.write(
                        "etcdserverpb.Maintenance/Downgrade",
                        DowngradeResponse.getDefaultInstance()),
                    DowngradeRequest.newBuilder().setVersion("3.6").build(),
                    TIMEOUT))
        .hasMessageEndingWith("invalid downgrade target version");
  }

  @Test
  void corsRestrictsOriginsAndGatewayCanBeDisabled() throws Exception {
    a.start("--cors=https://good.example", "--enable-grpc-gateway=false");
    assertThat(a.http("OPTIONS /version", "Origin: https://good.example"))
        .contains(" 200 ", "access-control-allow-origin: https://good.example");
    assertThat(a.http("GET /version", "Origin: https://bad.example"))
        .contains(" 403 ")
        .doesNotContain("access-control");
    assertThat(a.http("POST /v3/maintenance/status")).contains(" 404 ");
  }
}
