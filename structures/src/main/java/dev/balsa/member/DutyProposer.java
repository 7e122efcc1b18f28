package dev.balsa.member;

import dev.balsa.MemberSettings;
import dev.balsa.core.RoleName;
import dev.balsa.kv.Commands;
import dev.balsa.kv.LeaderDuties;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.sessions.SessionTicker;
import java.util.List;
import java.util.function.Consumer;

/** Polls the {@link LeaderDuties} of a member and proposes their requests, until the node ends. */
public final class DutyProposer {
  private static final System.Logger LOG = AsyncLogger.of(DutyProposer.class);

  private final RunningMember member;
  private final StoreLimits limits;
  private final LeaderDuties duties;
  private final SessionTicker ticker;
  private final Consumer<StoreView> starter = this::startIfNeeded;
  private boolean stopped;

  private DutyProposer(RunningMember member, MemberSettings settings) {
    this.member = member;
    this.limits = settings.store();
    this.duties = new LeaderDuties(settings.compaction(), limits);
    this.ticker =
        member
            .threads()
            .ticker(
                "balsa-" + MemberId.number(member.identity().memberId()) + "-duties",
                LeaderDuties.POLL_MILLIS);
  }

  /** The timer begins only when the store first needs it. */
  public static void start(RunningMember member, MemberSettings settings) {
    DutyProposer proposer = new DutyProposer(member, settings);
    member.store().addListener(proposer.starter);
    proposer.startIfNeeded(member.store().view());
    var unused = member.node().terminated().whenComplete((nothing, failure) -> proposer.stop());
  }

  private void startIfNeeded(StoreView view) {
    if (duties.isNeeded(view)) {
      member.store().removeListener(starter);
      synchronized (this) {
        if (!stopped) {
          ticker.start(this::poll);
        }
      }
    }
  }

  private synchronized void stop() {
    stopped = true;
    ticker.stop();
  }

  private void poll() {
    for (ControlRequest request : due()) {
      if (request instanceof CompactionRequest(long revision)
          && duties.historyFillsQuota(member.store().view())) {
        LOG.log(
            System.Logger.Level.WARNING,
            "old revisions fill the quota, so the leader compacts those before "
                + revision
                + "; compact more often or raise the quota");
      }
      // A failure needs no handling: the duties see that the store has not changed.
      var unused = member.node().propose(Commands.encode(request, limits)).thenRun(this::poll);
    }
  }

  private List<ControlRequest> due() {
    boolean isLeader = member.node().status().role() == RoleName.LEADER;
    synchronized (this) {
      StoreView view = member.store().view();
      return duties.poll(view, isLeader, member.threads().nanos());
    }
  }
}
