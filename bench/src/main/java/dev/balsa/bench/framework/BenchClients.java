package dev.balsa.bench.framework;

import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.faults.LocalCluster;
import java.util.ArrayList;
import java.util.List;

/** Opens clients that each have their own connection, and closes them together. Not thread-safe. */
public final class BenchClients implements AutoCloseable {
  /** The settings of a client that never resends a request. */
  public static final ClientSettings SETTINGS =
      ClientSettings.DEFAULT
          .withRequestTimeout(LocalCluster.TIMEOUT)
          .withConnectTimeout(LocalCluster.TIMEOUT)
          .withoutRetryAfter();

  private final LocalCluster cluster;
  private final List<EtcdClient> clients = new ArrayList<>();

  /** Creates an empty set of connections. */
  public BenchClients(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Makes all clients share one thread, on which they take the least CPU time from the servers.
   * Must be called before the first client is created.
   */
  public static void useOneThread() {
    System.setProperty("io.netty.eventLoopThreads", "1");
  }

  /** Returns a new client of one member. It never resends a request. */
  public EtcdClient open(long member) {
    return open(member, SETTINGS);
  }

  /** Returns a new client of one member, with the given settings. */
  public EtcdClient open(long member, ClientSettings settings) {
    clients.add(new EtcdClient(cluster.member(member).clientAddress(), settings));
    return clients.getLast();
  }

  @Override
  public void close() {
    clients.forEach(EtcdClient::close);
  }
}
