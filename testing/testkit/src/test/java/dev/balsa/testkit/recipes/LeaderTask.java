package dev.balsa.testkit.recipes;

import dev.balsa.Balsa;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;

/** Runs some work in one process at a time. */
final class LeaderTask implements AutoCloseable {
  interface Work {
    void takeLeadership(Hold hold) throws InterruptedException;
  }

  private final LeaderElection election;

  LeaderTask(Balsa balsa, String name, String id, Work work) {
    election = balsa.election(name);
    election.onLeader(hold -> lead(work, hold));
    election.campaign(id);
  }

  private void lead(Work work, Hold hold) {
    try {
      work.takeLeadership(hold);
    } catch (InterruptedException stopped) {
      // Leadership was lost, or the election was closed.
    }
    election.resign(); // like autoRequeue(); call close() instead to lead only once
  }

  @Override
  public void close() {
    election.close();
  }
}
