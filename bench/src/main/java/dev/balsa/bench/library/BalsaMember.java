package dev.balsa.bench.library;

import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.bench.framework.MemberConfig;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.RoleName;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.net.Security;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.driver.RaftNode;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** A {@link RaftNode} with a real log and TCP connections. */
record BalsaMember(
    DataDirectory directory, TcpTransport transport, RaftNode node, MapStateMachine machine)
    implements LibraryMember {
  private static final long CLUSTER_ID = 0xBE7CL;

  static BalsaMember start(MemberConfig config, Security security) throws IOException {
    DataDirectory directory =
        DataDirectory.open(
            config.directory(), CLUSTER_ID, config.id(), Bootstrap.of(CLUSTER_ID, config.ids()));
    TcpTransport transport =
        TcpTransport.of(
            NetSettings.of(
                directory.identity(),
                config.address(),
                config.addressesById(),
                security,
                TemporaryCertificates.CLUSTER));
    long seed = directory.identity().directoryId() + config.id();
    NodeSettings settings = NodeSettings.of(config.id(), new Configuration(config.ids()), seed);
    MapStateMachine machine = new MapStateMachine();
    RaftNode node =
        RaftNode.start(settings, directory.openLog(LogSettings.DEFAULT), transport, machine);
    return new BalsaMember(directory, transport, node, machine);
  }

  @Override
  public boolean isLeader() {
    return node.status().role() == RoleName.LEADER;
  }

  @Override
  public CompletableFuture<?> propose(byte[] command) {
    return node.propose(Bytes.wrap(command));
  }

  long messagesSent() {
    return transport.status().values().stream().mapToLong(PeerConnectionStatus::framesOut).sum();
  }

  @Override
  public void close() throws IOException {
    node.close();
    directory.close();
  }
}
