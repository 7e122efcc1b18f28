package dev.balsa.bench.far;

import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.bench.framework.MemberConfig;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.RoleName;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.net.NetSettings;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.Counter;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.driver.RaftNode;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Members with the default settings in this process, each with a proxy and a {@link SlowDisk}. */
final class LibraryCluster implements Cluster {
  private static final long CLUSTER_ID = 0xFA7L;

  private final Environment environment;
  private final Map<Long, InetSocketAddress> proxies = new HashMap<>();
  private final InProcessCluster<Member> cluster;

  private record Member(DataDirectory directory, RaftNode node, MapStateMachine machine)
      implements Closeable {
    @Override
    public void close() throws IOException {
      node.close();
      directory.close();
    }
  }

  /** Starts the members, without waiting for a leader. */
  LibraryCluster(Environment environment, Path directory) throws Exception {
    this.environment = environment;
    this.cluster = InProcessCluster.start(SIZE, directory, this::open);
  }

  private Member open(MemberConfig config) throws IOException {
    if (proxies.isEmpty()) {
      for (Map.Entry<Long, InetSocketAddress> peer : config.addressesById().entrySet()) {
        proxies.put(peer.getKey(), environment.proxy(peer.getValue().getPort()));
      }
    }
    DataDirectory directory =
        DataDirectory.open(
            config.directory(), CLUSTER_ID, config.id(), Bootstrap.of(CLUSTER_ID, config.ids()));
    long owner = directory.identity().directoryId();
    MapStateMachine machine = new MapStateMachine(true);
    RaftNode node =
        RaftNode.start(
            NodeSettings.of(config.id(), new Configuration(config.ids()), System.nanoTime()),
            SegmentedLog.open(
                new SlowDisk(directory.disk(), environment), LogSettings.DEFAULT.withOwner(owner)),
            TcpTransport.of(NetSettings.of(directory.identity(), config.address(), proxies)),
            machine);
    return new Member(directory, node, machine);
  }

  private Member member(int id) {
    return cluster.members().get(id - 1);
  }

  @Override
  public int awaitLeader() throws IOException, InterruptedException {
    Member leader = cluster.awaitLeader(each -> each.node().status().role() == RoleName.LEADER);
    return cluster.members().indexOf(leader) + 1;
  }

  @Override
  public CompletableFuture<?> put(int member, int key, int bytes) {
    byte[] command = new byte[bytes];
    ThreadLocalRandom.current().nextBytes(command);
    ByteBuffer.wrap(command).putLong(key);
    return member(member).node().propose(Bytes.wrap(command));
  }

  @Override
  public CompletableFuture<?> read(int member, int key) {
    Member reader = member(member);
    return reader.node().read(() -> reader.machine().get(key).orElseThrow());
  }

  @Override
  public void stop(int member) throws IOException {
    member(member).close();
  }

  @Override
  public void start(int member) throws Exception {
    cluster.restart(member(member), this::open);
  }

  @Override
  public long snapshotsTaken(int member) {
    return member(member).node().count(Counter.SNAPSHOTS_TAKEN);
  }

  @Override
  public boolean receivedSnapshot(int member) {
    return member(member).node().count(Counter.SNAPSHOT_BYTES_RECEIVED) > 0;
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
