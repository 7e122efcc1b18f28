package dev.balsa.testkit;

import dev.balsa.Machine;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the randomized runs of a {@link SeedTest}, which receives it as a parameter. */
public final class SeedRun {
  final int members;
  final long firstSeed;
  final long lastSeed;

  /**
   * Creates runs for the seeds from 1.
   *
   * @param only the single seed to run instead, or 0
   */
  SeedRun(int members, int seeds, long only) {
    if (seeds < 1) {
      throw new IllegalArgumentException("the number of seeds must be positive, not " + seeds);
    }
    this.members = TestCluster.checked(members);
    this.firstSeed = only == 0 ? 1 : only;
    this.lastSeed = only == 0 ? seeds : only;
  }

  /**
   * Begins the description of a run that tests a state machine.
   *
   * @param <M> the class of the state machine
   * @param <C> the type of commands
   * @param <R> the type of results
   * @param <S> the type of snapshots
   * @param factory creates a new instance in its initial state on each call
   * @return the run, which {@link MachineRun#run} executes
   */
  public <M extends Machine<C, R, S>, C, R extends @Nullable Object, S>
      MachineRun<M, C, R, S> machine(Supplier<M> factory) {
    return new MachineRun<>(this, factory);
  }
}
