package dev.balsa.internal.member;

import dev.balsa.core.Settings;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetListener;
import dev.balsa.node.ReplicaReplacement;
import dev.balsa.node.driver.RaftNode;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Handles join requests of members that have lost their data, and logs the outcome. */
final class ReplacementHandler implements NetListener, ReplicaReplacement.Listener {
  private static final System.Logger LOG = AsyncLogger.of(ReplacementHandler.class);

  private final ReplicaReplacement replacement;
  private volatile @Nullable RaftNode node;

  ReplacementHandler(Settings consensus) {
    this.replacement = new ReplicaReplacement(consensus, System::nanoTime, this);
  }

  /** Sets the node that performs membership changes, once it has started. */
  void of(RaftNode started) {
    node = started;
  }

  @Override
  public void on(NetEvent event) {
    RaftNode here = node;
    if (here != null && event instanceof NetEvent.JoinRequested(Identity successor)) {
      replacement.joinRequested(here.status(), successor.memberId(), here::changeMembers);
    }
  }

  @Override
  public void started(long former, long successor) {
    LOG.log(
        Level.WARNING,
        name(former)
            + " has lost its data directory and is rejoining as "
            + MemberId.text(successor));
  }

  @Override
  public void completed(long former, long successor, @Nullable Throwable failure) {
    if (failure == null) {
      LOG.log(Level.INFO, name(former) + " has rejoined as " + MemberId.text(successor));
    } else {
      LOG.log(Level.WARNING, name(former) + " has not rejoined yet: " + failure.getMessage());
    }
  }

  private static String name(long former) {
    return "member " + MemberId.text(former);
  }
}
