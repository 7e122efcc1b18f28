package dev.balsa.internal.member;

import dev.balsa.core.Effect;
import dev.balsa.core.HardState;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import java.lang.System.Logger.Level;
import java.util.function.BiConsumer;

/** Logs the node events that matter to operators: leader changes and a full disk. */
final class MemberLog implements NodeObserver {
  private static final System.Logger LOG = AsyncLogger.of(MemberLog.class);

  private final long self;
  private final BiConsumer<Level, String> lines;

  MemberLog(long self) {
    this(self, LOG::log);
  }

  /** Creates a log that writes to the given sink. */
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
              ? "the disk is full: rejecting writes until space is available; reads are "
                  + "still served"
              : "the disk has free space again");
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
    return "member " + self + " has " + known + " in term " + term;
  }
}
