package dev.balsa.simulator.faults;

import dev.balsa.core.RoleName;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.plan.Fault;
import java.util.ArrayList;
import java.util.List;

/**
 * Restarts voters that are partitioned from a running leader while another member requests their
 * votes. A voter that forgets the lease promise of its previous process grants its vote too early.
 */
final class LeaseVoterRestarts {
  /** The scenario runs in one of this many eligible cases. */
  private static final int ONE_IN = 2;

  private static final int LOOKS_IN_A_TIMEOUT = 16;
  private static final int TIMEOUTS_MAX = 4;

  private final World world;
  private final Machine leader;
  private final Machine candidate;
  private final List<long[]> cut = new ArrayList<>();

  private LeaseVoterRestarts(World world, Machine leader, Machine candidate) {
    this.world = world;
    this.leader = leader;
    this.candidate = candidate;
  }

  /**
   * If the plan has leases and kills, occasionally partitions one member from the leader only, and
   * kills voters when that member requests votes.
   *
   * @return whether the scenario was started
   */
  static boolean tryStart(World world, SeededRandom random) {
    Machine leader = world.leading();
    if (leader == null
        || world.plan().leadership().leaseDriftPermille() == 0
        || !world.plan().faults().containsKey(Fault.KILL)
        || random.below(ONE_IN) > 0) {
      return false;
    }
    List<Machine> others = others(world, leader);
    if (others.size() < 2) {
      return false;
    }
    Machine candidate = others.remove(random.below(others.size()));
    LeaseVoterRestarts these = new LeaseVoterRestarts(world, leader, candidate);
    these.block(candidate);
    // Select as many voters as the candidate needs in addition to itself.
    these.look(others.subList(0, (others.size() + 2) / 2), TIMEOUTS_MAX * LOOKS_IN_A_TIMEOUT);
    return true;
  }

  private static List<Machine> others(World world, Machine leader) {
    List<Machine> others = new ArrayList<>();
    for (Machine machine : world.machines()) {
      Incarnation process = leader.process();
      if (machine != leader
          && machine.isUp()
          && process != null
          && process.raft().configuration().votes(machine.member())) {
        others.add(machine);
      }
    }
    return others;
  }

  private void look(List<Machine> voters, int looks) {
    later(
        LOOKS_IN_A_TIMEOUT,
        () -> {
          Incarnation process = candidate.process();
          if (looks == 0 || process == null || !leader.leads()) {
            unblock();
          } else if (process.raft().role() == RoleName.PRE_CANDIDATE) {
            voters.forEach(this::restart);
            later(1, this::unblock);
          } else {
            look(voters, looks - 1);
          }
        });
  }

  private void restart(Machine voter) {
    block(voter);
    if (voter.isUp()) {
      voter.kill();
    }
    later(LOOKS_IN_A_TIMEOUT, voter::start);
  }

  /** Schedules an action after a fraction of an election timeout, within the safety phase. */
  private void later(int part, Runnable action) {
    long nanos = world.nowNanos() + world.plan().electionNanos() / part;
    if (nanos < world.plan().safetyNanos()) {
      world.at(nanos, action);
    }
  }

  private void block(Machine other) {
    cut.add(new long[] {leader.id(), other.id()});
    cut.add(new long[] {other.id(), leader.id()});
    cut.forEach(way -> world.network().block(way[0], way[1], true));
  }

  private void unblock() {
    cut.forEach(way -> world.network().block(way[0], way[1], false));
  }
}
