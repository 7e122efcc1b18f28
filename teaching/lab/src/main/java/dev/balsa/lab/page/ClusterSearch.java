package dev.balsa.lab.page;

import dev.balsa.log.directory.MemberId;
import dev.balsa.server.client.GatewayClient;
import dev.balsa.server.client.GatewayException;
import dev.balsa.server.client.MemberList;
import dev.balsa.server.client.MemberStatus;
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
 * The clusters behind some client ports.
 *
 * @param members the voters and learners, each with its client address if that is among the ports
 * @param clusters the cluster of each port that answered
 * @param silent the ports that did not answer, and why
 */
public record ClusterSearch(
    List<ObservedMember> members,
    Map<InetSocketAddress, String> clusters,
    Map<InetSocketAddress, String> silent) {
  private record Reply(MemberStatus status, MemberList members) {}

  /**
   * Asks all ports at once.
   *
   * @param clients makes a client of one port
   */
  public static ClusterSearch among(
      List<InetSocketAddress> ports, Function<InetSocketAddress, GatewayClient> clients) {
    Map<InetSocketAddress, CompletableFuture<Reply>> asked = new LinkedHashMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (InetSocketAddress port : ports) {
        asked.put(port, CompletableFuture.supplyAsync(() -> ask(port, clients), threads));
      }
    }
    Map<InetSocketAddress, String> clusters = new LinkedHashMap<>();
    Map<InetSocketAddress, String> silent = new LinkedHashMap<>();
    Map<Long, InetSocketAddress> places = new HashMap<>();
    MemberList newest = new MemberList(-1, false, List.of(), "");
    InetSocketAddress source = null;
    for (Map.Entry<InetSocketAddress, CompletableFuture<Reply>> each : asked.entrySet()) {
      InetSocketAddress port = each.getKey();
      if (each.getValue().isCompletedExceptionally()) {
        silent.put(port, String.valueOf(each.getValue().exceptionNow().getMessage()));
        continue;
      }
      Reply reply = each.getValue().join();
      clusters.put(port, reply.status().cluster());
      places.putIfAbsent(MemberId.number(reply.status().member()), port);
      if (reply.members().index() > newest.index() && !reply.members().members().isEmpty()) {
        newest = reply.members();
        source = port;
      }
    }
    if (source == null) {
      return new ClusterSearch(List.of(), clusters, silent);
    }
    try (GatewayClient client = clients.apply(source)) {
      return new ClusterSearch(members(client, newest, places), clusters, silent);
    }
  }

  /**
   * Adds their names to a list of members. A member without a name, for example one that has not
   * started yet, is shown by its ID: in hexadecimal, as by etcdctl, if etcd's API generated it.
   *
   * @param places the known client addresses by member ID
   */
  static List<ObservedMember> members(
      GatewayClient client, MemberList list, Map<Long, InetSocketAddress> places) {
    Map<Long, String> names;
    try {
      names = client.memberNames();
    } catch (GatewayException unavailable) {
      names = Map.of();
    }
    // While a data directory is being replaced, its old and new ID have the same number.
    Map<Long, ObservedMember> members = new TreeMap<>();
    for (MemberList.Row row : list.members()) {
      long id = MemberId.number(row.id());
      String name = names.getOrDefault(row.id(), "");
      if (name.isEmpty()) {
        name = id <= MemberId.NUMBER_MAX ? Long.toString(id) : Long.toHexString(id);
      }
      boolean isLearner = row.kind().equals("learner") || row.kind().equals("catching-up");
      members.put(id, new ObservedMember(id, name, row.address(), isLearner, places.get(id)));
    }
    return List.copyOf(members.values());
  }

  private static Reply ask(
      InetSocketAddress port, Function<InetSocketAddress, GatewayClient> clients) {
    try (GatewayClient client = clients.apply(port)) {
      return new Reply(client.status(port), client.members());
    }
  }
}
