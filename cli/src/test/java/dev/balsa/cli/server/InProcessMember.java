package dev.balsa.cli.server;

import static dev.balsa.testing.Await.LONG_MILLIS;

import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.internal.settings.StoreMemory;
import dev.balsa.node.Build;
import dev.balsa.node.NodeLimits;
import dev.balsa.server.Server;
import dev.balsa.server.ServerConfig;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.testing.Await;
import dev.balsa.testing.TinyTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts members in this JVM as {@code balsa etcd} does, with timeouts that outlast a pause. */
public final class InProcessMember {
  /**
   * Long enough that a paused JVM keeps its leader. A longer one would slow the tests down: a new
   * cluster waits this long for its first election, and a rejoining member ten times as long.
   */
  public static final int ELECTION_MILLIS = 5_000;

  private static final NodeLimits NODE = MemberSettings.DEFAULT.node();
  private static final ServerSettings.Timeouts SERVER_TIMEOUTS =
      new ServerSettings.Timeouts(LONG_MILLIS, LONG_MILLIS, LONG_MILLIS, LONG_MILLIS, LONG_MILLIS);

  public static final MemberSettings SETTINGS =
      MemberSettings.DEFAULT
          .withMemory(
              TinyTables.ENABLED
                  ? new StoreMemory(0, TinyTables.CACHE_BYTES, TinyTables.SPILL_BYTES)
                  : MemberSettings.DEFAULT.memory())
          .withConsensus(MemberSettings.DEFAULT.consensus().withTimes(ELECTION_MILLIS, 80))
          .withNode(
              new NodeLimits(
                  NODE.queues(),
                  NODE.applyBytesMax(),
                  new NodeLimits.Timeouts(
                      LONG_MILLIS,
                      LONG_MILLIS,
                      NODE.timeouts().retryMillis(),
                      Await.CAPPED_MILLIS,
                      NODE.timeouts().transferTimeoutMillis())));

  private InProcessMember() {}

  /** Returns the flags of a member of the cluster m1, m2 and so on, which has these peer ports. */
  public static List<String> flags(
      int id, List<Integer> peerPorts, int clientPort, Path directory, String... more) {
    String url = "http://127.0.0.1:";
    List<String> flags = new ArrayList<>();
    flags.add("--name=m" + id);
    flags.add(
        IntStream.rangeClosed(1, peerPorts.size())
            .mapToObj(each -> "m" + each + "=" + url + peerPorts.get(each - 1))
            .collect(Collectors.joining(",", "--initial-cluster=", "")));
    flags.add("--initial-advertise-peer-urls=" + url + peerPorts.get(id - 1));
    flags.add("--listen-peer-urls=" + url + peerPorts.get(id - 1));
    flags.add("--listen-client-urls=" + url + clientPort);
    flags.add("--data-dir=" + directory);
    flags.addAll(List.of(more));
    return flags;
  }

  /** Starts a member with flags of {@code balsa etcd}. */
  public static Server start(List<String> arguments) {
    return start(arguments, Build.current());
  }

  /** Starts a member that acts as the given build. */
  public static Server start(List<String> arguments, Build build) {
    ServerConfig config;
    try {
      config = ServerFlags.config(Flags.of(arguments, Map.of()));
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
    MemberSettings member =
        config
            .cluster()
            .memberSettings()
            .withConsensus(SETTINGS.consensus())
            .withNode(SETTINGS.node());
    if (TinyTables.ENABLED) {
      member = member.withMemory(SETTINGS.memory());
    }
    return Server.start(
        new ServerConfig(
            config.cluster().settings(member).build(build),
            config.member(),
            config.listeners(),
            config.peerAddresses(),
            config
                .settings()
                .withTimeouts(SERVER_TIMEOUTS)
                .withCapacityFor(member.store().commandBytesMax(), LONG_MILLIS),
            config.advertisement()));
  }
}
