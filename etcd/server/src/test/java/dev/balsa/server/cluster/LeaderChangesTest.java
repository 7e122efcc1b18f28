package dev.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.TestServer;
import dev.balsa.server.TestSettings;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.rpc.Readers;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.rpc.WorkerPool;
import dev.balsa.server.stepped.SteppedMember.Fault;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LeaderChangesTest {
  private final ClientLimits limits =
      new ClientLimits(TestSettings.SERVER.rates(), () -> 0, line -> {});
  @AutoClose private final TestServer served = new TestServer();
  @AutoClose private final WorkerPool workers = new WorkerPool("w", 2, limits.tracker(), () -> 0);

  @Test
  void removalOfLeaderIsRetriedIfItsTransferTimesOut() throws Exception {
    var readers = new Readers(served.member().store(), workers);
    var store = new StoreAccess(served.member(), TestSettings.SERVER, limits.tracker(), readers);
    var changes = new LeaderChanges(served.member(), store, /* learnersMax= */ 1);
    var removal = new ClusterChange(ClusterChange.Kind.REMOVE, 1, List.of());
    var outcome = new FutureTask<>(() -> changes.apply(removal));

    // The follower confirms the read that precedes the transfer, and then receives nothing more.
    served.local.inject(Fault.APPLIER_PAUSED);
    Thread.startVirtualThread(outcome);
    served.local.awaitRequests(1);
    served.local.reset(Fault.ISOLATED);
    served.local.awaitRequests(1);
    served.cluster.expireRequests();

    assertThat(outcome.get()).isEqualTo(new ChangeOutcome.Retry());
  }
}
