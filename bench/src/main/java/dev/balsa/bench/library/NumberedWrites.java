package dev.balsa.bench.library;

import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.core.Bytes;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Proposes numbered commands to the leader, and keeps the state that they must produce. */
final class NumberedWrites {
  private static final int KEYS = 16_384;

  private final InProcessCluster<? extends LibraryMember> cluster;
  private final LibraryMember leader;
  private final AtomicLong next = new AtomicLong();
  private final MapStateMachine acknowledged = new MapStateMachine();

  /** Waits for a leader. */
  NumberedWrites(InProcessCluster<? extends LibraryMember> cluster)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.leader = cluster.awaitLeader(LibraryMember::isLeader);
  }

  LoadGenerator start(int outstanding) {
    return LoadGenerator.closedLoop(outstanding, _ -> propose());
  }

  private CompletableFuture<?> propose() {
    long number = next.getAndIncrement();
    byte[] command = MapStateMachine.command(number % KEYS, number, Contestant.BYTES);
    // Responses arrive in log order, so the same write to a key wins here as on the members.
    return leader.propose(command).thenRun(() -> acknowledged.apply(Bytes.wrap(command)));
  }

  void verify() throws IOException, InterruptedException {
    cluster.await(
        "every member holds exactly the acknowledged writes",
        () -> cluster.members().stream().allMatch(each -> each.machine().agreesWith(acknowledged)));
  }
}
