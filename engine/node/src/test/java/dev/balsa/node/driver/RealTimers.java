package dev.balsa.node.driver;

import dev.balsa.core.Message;
import dev.balsa.core.Settings;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.PeerMessage;
import dev.balsa.testing.Await;
import java.util.Collection;
import java.util.List;

/** Timeouts for nodes on real threads, long enough that a paused JVM causes no election. */
public final class RealTimers {
  /** For tests that need no election timeout. Use {@link #elect} to get the first leader. */
  public static final Settings STABLE_LEADER = Settings.DEFAULT.withTimes(60_000, 100);

  /** For tests that wait for an election timeout. */
  static final Settings FAILOVER = Settings.DEFAULT.withTimes(5_000, 100);

  public static final NodeLimits LIMITS =
      NodeLimits.DEFAULT
          .withTimeouts(Await.LONG_MILLIS, Await.CAPPED_MILLIS)
          .withTransferTimeout(Await.CAPPED_MILLIS);

  private RealTimers() {}

  /**
   * Makes a member the first leader of a new cluster without waiting for an election timeout. The
   * member receives the messages with which a leader of term 1 would transfer leadership to it.
   */
  public static void elect(RaftNode candidate, Collection<RaftNode> nodes) {
    long to = candidate.settings().member();
    long from = to == 1 ? 2 : 1;
    candidate.received(
        from,
        new PeerMessage.Consensus(new Message.AppendEntries(from, to, 1, 0, 0, List.of(), 0, 0)));
    candidate.received(from, new PeerMessage.Consensus(new Message.TimeoutNow(from, to, 1)));
    Await.until(
        "all members follow member " + to,
        () -> nodes.stream().allMatch(node -> node.status().leader() == to));
  }
}
