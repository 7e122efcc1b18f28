package dev.balsa.cli.hostile;

import com.google.protobuf.Message;
import dev.balsa.cli.RangeDeletion;
import dev.balsa.cli.hostile.Attack.Trait;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.AlarmMember;
import dev.balsa.etcd.rpc.AlarmRequest;
import dev.balsa.etcd.rpc.AlarmResponse;
import dev.balsa.etcd.rpc.AuthDisableRequest;
import dev.balsa.etcd.rpc.AuthEnableRequest;
import dev.balsa.etcd.rpc.AuthRoleAddRequest;
import dev.balsa.etcd.rpc.AuthUserAddRequest;
import dev.balsa.etcd.rpc.AuthUserGrantRoleRequest;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.LeaseLeasesRequest;
import dev.balsa.etcd.rpc.LeaseRevokeRequest;
import dev.balsa.etcd.rpc.LeaseStatus;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.workload.TextRequests;
import dev.balsa.server.AgedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;

/**
 * Prepares a cluster for an attack, and cleans up afterward. Methods throw {@link ClientException}
 * if a request fails, and may then be called again. Thread-safe.
 */
final class Operator implements AutoCloseable {
  /** The prefix of the keys that the attacker writes. */
  static final String ATTACKER = "attacker/";

  /** The prefix of {@link #LARGE_KEYS} values, 4 MB in total, which both clients read. */
  static final String LARGE = "large/";

  /** The prefix of {@link #SMALL_KEYS} values. */
  static final String SMALL = "small/";

  static final int LARGE_KEYS = 40;
  static final int SMALL_KEYS = 60_000;
  static final String USER = "root";
  static final String PASSWORD = "correct horse";

  /** A request that takes longer counts as not served. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A client with these settings sends each request once. */
  static final ClientSettings SETTINGS =
      ClientSettings.DEFAULT
          .withoutRetryAfter()
          .withConnectTimeout(TIMEOUT)
          .withRequestTimeout(TIMEOUT);

  private static final Rpc<AlarmRequest, AlarmResponse> ALARM =
      Rpc.read("etcdserverpb.Maintenance/Alarm", AlarmResponse.getDefaultInstance());
  private static final Pattern LIMIT_REACHED =
      Pattern.compile("(?m)^balsa_limit_reached_total\\{limit=\"([^\"]+)\"} (\\d+)");
  private static final Pattern BUDGET =
      Pattern.compile("(?m)^balsa_limit_max\\{limit=\"memory\"} (\\d+)");
  private static final int REVOCATIONS_PER_BATCH = 500;

  private final LocalMember member;
  private final EtcdClient client;
  private final AtomicLong previousRevision = new AtomicLong();

  Operator(LocalMember member) {
    this.member = member;
    this.client = new EtcdClient(member.clientAddress(), SETTINGS);
  }

  void prepare(Attack attack) {
    load(LARGE, LARGE_KEYS, 5, 100_000);
    if (attack.has(Trait.MANY_KEYS)) {
      load(SMALL, SMALL_KEYS, 125, 8);
    } else {
      delete(SMALL);
    }
    compact(revision());
    AgedCluster.writeHistory(client);
    if (attack.has(Trait.AUTHENTICATION)) {
      auth("UserAdd", AuthUserAddRequest.newBuilder().setName(USER).setPassword(PASSWORD));
      auth("RoleAdd", AuthRoleAddRequest.newBuilder().setName(USER));
      auth("UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(USER).setRole(USER));
      auth("AuthEnable", AuthEnableRequest.newBuilder());
    }
  }

  void disableAuthentication() {
    client.login(USER, PASSWORD);
    auth("AuthDisable", AuthDisableRequest.newBuilder());
    client.setMetadata("token", null);
  }

  /** Removes the attacker's keys and all leases, and makes a full store writable again. */
  void cleanUp() {
    delete(ATTACKER);
    client.call(Rpc.LEASE_LEASES, LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
        .gather(Gatherers.windowFixed(REVOCATIONS_PER_BATCH))
        .forEach(this::revoke);
    compact(revision());
    for (AlarmMember alarm :
        client.call(ALARM, AlarmRequest.getDefaultInstance()).getAlarmsList()) {
      client.call(
          ALARM,
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarm(alarm.getAlarm())
              .build());
    }
    client.call(Rpc.PUT, TextRequests.put("writable", "yes"));
  }

  long revision() {
    return client.call(Rpc.RANGE, TextRequests.get("revision")).getHeader().getRevision();
  }

  /** Compacts up to the time of the previous call, which spares watchers that keep up. */
  void compactBehind() {
    compact(previousRevision.getAndSet(revision()));
  }

  /** Returns how often the member has reached each limit. etcd reports none. */
  Map<String, Long> limitsReached() throws IOException {
    Map<String, Long> limits = new TreeMap<>();
    LIMIT_REACHED
        .matcher(member.httpGet("/metrics", TIMEOUT))
        .results()
        .forEach(each -> limits.put(each.group(1), Long.parseLong(each.group(2))));
    return limits;
  }

  /** Returns the size of the member's memory budget. */
  long budgetBytes() throws IOException {
    var metric = BUDGET.matcher(member.httpGet("/metrics", TIMEOUT)).results().findAny();
    return Long.parseLong(metric.orElseThrow().group(1));
  }

  /** Returns whether the member responds, and knows no leader. */
  boolean isLeaderless() {
    try {
      return member.httpGet("/metrics", TIMEOUT).contains("\netcd_server_has_leader 0");
    } catch (IOException starting) {
      return false;
    }
  }

  /** Returns whether the member can read linearizably. This needs no credentials. */
  boolean isHealthy() {
    try {
      return member.httpGet("/health", TIMEOUT).contains("true");
    } catch (IOException unhealthy) {
      return false;
    }
  }

  private void load(String prefix, int keys, int keysPerTxn, int valueBytes) {
    long stored =
        client.call(Rpc.RANGE, TextRequests.prefix(prefix).setCountOnly(true).build()).getCount();
    for (long first = stored; first < keys; first += keysPerTxn) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (long key = first; key < first + keysPerTxn; key++) {
        txn.addSuccessBuilder().setRequestPut(Messages.put(prefix + key, valueBytes));
      }
      client.call(Rpc.TXN, txn.build());
    }
  }

  private void delete(String prefix) {
    var range = Messages.delete(prefix);
    RangeDeletion.deleteRange(client, range.getKey(), range.getRangeEnd());
  }

  /** Some leases have expired in the meantime, so failures are expected. */
  private void revoke(List<LeaseStatus> leases) {
    leases.stream()
        .map(lease -> LeaseRevokeRequest.newBuilder().setID(lease.getID()).build())
        .map(request -> client.callAsync(Rpc.LEASE_REVOKE, request).handle((_, _) -> true))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void compact(long revision) {
    var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    unless("has been compacted", () -> client.call(Rpc.COMPACT, request));
  }

  /** Only the header of the response is decoded. */
  private void auth(String method, Message.Builder request) {
    var rpc = Rpc.write("etcdserverpb.Auth/" + method, AlarmResponse.getDefaultInstance());
    unless("already exists", () -> client.call(rpc, request.build()));
  }

  private static void unless(String harmlessError, Runnable request) {
    try {
      request.run();
    } catch (ClientException e) {
      if (!e.reason().contains(harmlessError)) {
        throw e;
      }
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
