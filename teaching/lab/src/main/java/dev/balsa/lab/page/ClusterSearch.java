package dev.balsa.lab.page;

import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.MemberStatusRequest;
import dev.balsa.etcd.admin.Membership;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.lab.submission.Printable;
import dev.balsa.log.directory.MemberId;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * The result of discovering the clusters at a set of client addresses.
 *
 * @param members the voters and learners, each with its client address if that was among those
 *     queried
 * @param clusters the cluster ID for each address that responded
 * @param unreachable the error for each address that did not respond
 */
public record ClusterSearch(
    List<ObservedMember> members,
    Map<InetSocketAddress, String> clusters,
    Map<InetSocketAddress, String> unreachable) {
  /** Nine names and addresses must fit on one line of a recording. */
  private static final int NAME_LENGTH_MAX = 100;

  /**
   * Queries all addresses concurrently.
   *
   * @param clients creates a client for one address
   */
  public static ClusterSearch among(
      List<InetSocketAddress> ports, Function<InetSocketAddress, EtcdClient> clients) {
    Map<InetSocketAddress, CompletableFuture<MemberStatus>> requests = new LinkedHashMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (InetSocketAddress port : ports) {
        requests.put(
            port, CompletableFuture.supplyAsync(() -> requestStatus(port, clients), threads));
      }
    }
    Map<InetSocketAddress, String> clusters = new LinkedHashMap<>();
    Map<InetSocketAddress, String> silent = new LinkedHashMap<>();
    Map<Long, InetSocketAddress> clientAddresses = new HashMap<>();
    Membership newest = Membership.newBuilder().setIndex(-1).build();
    for (Map.Entry<InetSocketAddress, CompletableFuture<MemberStatus>> each : requests.entrySet()) {
      InetSocketAddress port = each.getKey();
      if (each.getValue().isCompletedExceptionally()) {
        Throwable failure = each.getValue().exceptionNow();
        String reason =
            failure instanceof ClientException known ? known.plainReason() : failure.getMessage();
        silent.put(port, port.getHostString() + ":" + port.getPort() + ": " + reason);
        continue;
      }
      MemberStatus status = each.getValue().join();
      clusters.put(port, status.getCluster());
      clientAddresses.putIfAbsent(MemberId.number(status.getMember()), port);
      if (status.getMembers().getIndex() > newest.getIndex()
          && status.getMembers().getMembersCount() > 0) {
        newest = status.getMembers();
      }
    }
    return new ClusterSearch(members(newest, clientAddresses), clusters, silent);
  }

  /**
   * Adds their names to a list of members. A member without a name, for example one that has not
   * started yet, is shown by its ID: as by etcdctl, unless that is just its number.
   *
   * @param clientAddresses the known client addresses by member ID
   */
  static List<ObservedMember> members(
      Membership list, Map<Long, InetSocketAddress> clientAddresses) {
    // While a data directory is being replaced, its old and new ID have the same number.
    Map<Long, ObservedMember> members = new TreeMap<>();
    for (Membership.Member row : list.getMembersList()) {
      long id = MemberId.number(row.getId());
      boolean isNumbered = row.getEtcdId().equals(Long.toHexString(row.getId()));
      String name = Printable.of(row.getEtcdName(), NAME_LENGTH_MAX);
      if (name.isEmpty()) {
        name = isNumbered ? Long.toString(id) : row.getEtcdId();
      }
      boolean isLearner = row.getKind().equals("learner") || row.getKind().equals("catching-up");
      members.put(
          id, new ObservedMember(id, name, row.getAddress(), isLearner, clientAddresses.get(id)));
    }
    return List.copyOf(members.values());
  }

  private static MemberStatus requestStatus(
      InetSocketAddress port, Function<InetSocketAddress, EtcdClient> clients) {
    try (EtcdClient client = clients.apply(port)) {
      return client.call(AdminRpc.STATUS, MemberStatusRequest.getDefaultInstance());
    }
  }
}
