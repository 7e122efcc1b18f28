package dev.balsa.bench.library;

import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.bench.framework.MemberConfig;
import dev.balsa.bench.framework.TemporaryCertificates;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.RoleName;
import dev.balsa.core.Settings;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.net.NetLimits;
import dev.balsa.net.NetSettings;
import dev.balsa.net.Security;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.driver.RaftNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A {@link RaftNode} with a real log and TCP connections. */
record BalsaContestant(
    DataDirectory directory, TcpTransport transport, RaftNode node, MapStateMachine machine)
    implements LibraryMember {
  private static final long CLUSTER_ID = 0xBE7CL;

  /**
   * Runs a {@link Contestant} for {@code bin/bench peers}.
   *
   * @param args the data directory, whether to take snapshots, and whether to use TLS
   */
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    boolean snapshots = Boolean.parseBoolean(args[1]);
    TemporaryCertificates certificates =
        Boolean.parseBoolean(args[2])
            ? TemporaryCertificates.create(directory.resolve("certificates"))
            : null;
    Contestant.run(
        directory,
        config ->
            start(
                config,
                certificates == null
                    ? new Security.LoopbackOnly()
                    : new Security.Tls(certificates.issue(config.id())),
                new MapStateMachine(snapshots)));
  }

  /** Starts a member whose election and idle timeouts outlast the suspension between turns. */
  private static BalsaContestant start(
      MemberConfig config, Security security, MapStateMachine machine) throws IOException {
    DataDirectory directory =
        DataDirectory.open(
            config.directory(), CLUSTER_ID, config.id(), Bootstrap.of(CLUSTER_ID, config.ids()));
    Map<Long, List<InetSocketAddress>> peers = new HashMap<>();
    config.addressesById().forEach((id, address) -> peers.put(id, List.of(address)));
    TcpTransport transport =
        TcpTransport.of(
            NetSettings.of(
                    directory.identity(),
                    config.address(),
                    peers,
                    security,
                    TemporaryCertificates.CLUSTER)
                .withLimits(netLimits()));
    long seed = directory.identity().directoryId() + config.id();
    NodeSettings settings = NodeSettings.of(config.id(), new Configuration(config.ids()), seed);
    Settings consensus = settings.consensus();
    int electionMillis = Math.max(Contestant.TIMEOUT_MILLIS, consensus.electionTimeoutMillis());
    settings =
        settings.withConsensus(consensus.withTimes(electionMillis, consensus.heartbeatMillis()));
    RaftNode node =
        RaftNode.start(settings, directory.openLog(LogSettings.DEFAULT), transport, machine);
    return new BalsaContestant(directory, transport, node, machine);
  }

  private static NetLimits netLimits() {
    NetLimits.Timeouts timeouts = NetLimits.DEFAULT.timeouts();
    return NetLimits.DEFAULT.withTimeouts(
        timeouts.withIdleMillis(Math.max(Contestant.TIMEOUT_MILLIS, timeouts.idleMillis())));
  }

  @Override
  public boolean isLeader() {
    return node.status().role() == RoleName.LEADER;
  }

  @Override
  public CompletableFuture<?> propose(byte[] command) {
    return node.propose(Bytes.wrap(command));
  }

  @Override
  public void close() throws IOException {
    node.close();
    directory.close();
  }
}
