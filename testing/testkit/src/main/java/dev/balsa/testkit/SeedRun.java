package dev.balsa.testkit;

import dev.balsa.Machine;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clusters under faults, one for each seed.
 *
 * @param members the size of each
 * @param seeds how many there are, from 1
 * @param only the one seed that is played, or 0 for all
 */
public record SeedRun(int members, int seeds, long only) {
  /** A run of a program's own state machine. */
  public <M extends Machine<C, R, S>, C, R extends @Nullable Object, S>
      MachineRun<M, C, R, S> machine(Supplier<M> maker) {
    return new MachineRun<>(this, maker);
  }
}
