package dev.balsa;

import dev.balsa.internal.builder.EmbeddedMemberBuilder;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.internal.settings.StoreMemory;
import dev.balsa.net.NetLimits;
import dev.balsa.node.NodeLimits;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.TinyTables;
import java.util.List;

/**
 * Clusters on loopback whose requests, connections and leases do not time out on a slow machine.
 * Public because the example programs are compiled against {@link #SETTINGS}.
 */
public final class Clusters {
  /** Independent of the heap size. Only the election timeout is still short. */
  public static final MemberSettings SETTINGS = settings();

  private Clusters() {}

  private static MemberSettings settings() {
    MemberSettings base = MemberSettings.forHeap(256 << 20);
    NodeLimits node = base.node();
    NetLimits net = base.net();
    NodeLimits.Timeouts timeouts =
        new NodeLimits.Timeouts(
            Await.LONG_MILLIS,
            Await.LONG_MILLIS,
            node.timeouts().retryMillis(),
            Await.CAPPED_MILLIS,
            Await.CAPPED_MILLIS);
    NetLimits.Timeouts times =
        new NetLimits.Timeouts(
            net.timeouts().overtakeMillis(),
            Await.CAPPED_MILLIS,
            Await.CAPPED_MILLIS,
            net.timeouts().pingMillis(),
            Await.CAPPED_MILLIS,
            Await.CAPPED_MILLIS);
    return base.withNode(new NodeLimits(node.queues(), node.applyBytesMax(), timeouts))
        .withNet(new NetLimits(net.sizes(), times, net.retries(), net.handshakes()))
        .withMemory(
            TinyTables.ENABLED
                ? new StoreMemory(0, TinyTables.CACHE_BYTES, TinyTables.SPILL_BYTES)
                : base.memory())
        .withLeaseSeconds(600);
  }

  /** Returns {@link #SETTINGS} with a request timeout that the test expects to elapse. */
  static MemberSettings withRequestTimeout(int millis) {
    NodeLimits node = SETTINGS.node();
    return SETTINGS.withNode(node.withTimeouts(millis, node.timeouts().closeTimeoutMillis()));
  }

  /** Returns a cluster on reserved ports. */
  public static MemberConfig of(int members) {
    return at(addresses(members));
  }

  public static MemberConfig at(List<String> addresses) {
    return MemberConfig.at(addresses.toArray(String[]::new)).settings(SETTINGS);
  }

  /** Returns a builder that starts from {@link #SETTINGS}. */
  public static MemberBuilder builder() {
    return new EmbeddedMemberBuilder(at(List.of("localhost:1")));
  }

  /** Reserves loopback addresses. */
  public static List<String> addresses(int count) {
    return Ports.reserve(count).stream().map(port -> "127.0.0.1:" + port).toList();
  }
}
