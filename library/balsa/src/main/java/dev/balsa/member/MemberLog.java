package dev.balsa.member;

import dev.balsa.core.Effect;
import dev.balsa.core.HardState;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import java.lang.System.Logger.Level;
import java.util.function.BiConsumer;

/** Logs what the operator of a member should know of its node: the leader, and a full disk. */
final class MemberLog implements NodeObserver {
  private static final System.Logger LOG = AsyncLogger.of(MemberLog.class);

  private final long self;
  private final BiConsumer<Level, String> lines;

  MemberLog(long self) {
    this(self, LOG::log);
  }

  /** With another place for the lines. */
  MemberLog(long self, BiConsumer<Level, String> lines) {
    this.self = self;
    this.lines = lines;
  }

  @Override
  public void on(NodeEvent event) {
    if (event instanceof NodeEvent.DiskFull(boolean full)) {
      lines.accept(
          Level.WARNING,
          full
              ? "the disk is full: nothing more is taken in until there is room; reads go on"
              : "the disk has room again");
    } else if (event instanceof NodeEvent.TurnEnded turn) {
      for (Effect effect : turn.effects()) {
        if (effect instanceof Effect.LeaderChanged(long term, long leader)) {
          lines.accept(Level.INFO, line(term, leader));
        }
      }
    }
  }

  private String line(long term, long leader) {
    String known =
        leader == HardState.NONE ? "no leader" : "member " + MemberId.text(leader) + " as leader";
    return "member " + self + " knows " + known + " in term " + term;
  }
}
