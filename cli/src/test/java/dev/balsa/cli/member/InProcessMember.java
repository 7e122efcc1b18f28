package dev.balsa.cli.member;

import dev.balsa.MemberSettings;
import dev.balsa.cli.Fixture;
import dev.balsa.node.NodeLimits;
import dev.balsa.server.process.MemberProcess;
import dev.balsa.testing.Await;
import java.util.List;

/** Starts members in this JVM as {@code balsa node} does, with timeouts that outlast a pause. */
public final class InProcessMember {
  /**
   * Long enough that a paused JVM keeps its leader. A longer one would slow the tests down: a new
   * cluster waits this long for its first election, and a rejoining member ten times as long.
   */
  public static final int ELECTION_MILLIS = 5_000;

  private static final int LONG_MILLIS = (int) Await.TIMEOUT.toMillis();
  private static final NodeLimits NODE = MemberSettings.STANDARD.node();

  public static final MemberSettings SETTINGS =
      MemberSettings.STANDARD
          .with(MemberSettings.STANDARD.consensus().withTimes(ELECTION_MILLIS, 80))
          .with(
              new NodeLimits(
                  NODE.queues(),
                  NODE.applyBytesMax(),
                  new NodeLimits.Timeouts(
                      LONG_MILLIS,
                      LONG_MILLIS,
                      NODE.timeouts().retryMillis(),
                      LONG_MILLIS,
                      NODE.timeouts().handOverTimeoutMillis())));

  private InProcessMember() {}

  /** Starts a member with options of {@code balsa node}. */
  public static MemberProcess start(List<String> options) {
    MemberArguments arguments = Fixture.arguments(options);
    arguments.memberSettings = SETTINGS;
    return MemberRun.start(arguments);
  }
}
