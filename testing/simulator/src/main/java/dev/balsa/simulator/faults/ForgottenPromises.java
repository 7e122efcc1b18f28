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
 * Voters that restart beside a living leader that they do not hear, while another member asks for
 * their votes: a voter that breaks the promises of its earlier process grants them too early.
 */
final class ForgottenPromises {
  /** One of these cases in this many. */
  private static final int ONE_IN = 2;

  private static final int LOOKS_IN_A_TIMEOUT = 16;
  private static final int TIMEOUTS_MAX = 4;

  private final World world;
  private final Machine leader;
  private final Machine candidate;
  private final List<long[]> cut = new ArrayList<>();

  private ForgottenPromises(World world, Machine leader, Machine candidate) {
    this.world = world;
    this.leader = leader;
    this.candidate = candidate;
  }

  /**
   * Where there are leases and processes die, sometimes cuts one member off from the leader alone,
   * and kills voters when it asks for votes.
   *
   * @return whether it does
   */
  static boolean tempt(World world, SeededRandom random) {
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
    ForgottenPromises these = new ForgottenPromises(world, leader, candidate);
    these.block(candidate);
    // As many as it needs beside its own vote.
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
            voters.forEach(this::beginAnew);
            later(1, this::unblock);
          } else {
            look(voters, looks - 1);
          }
        });
  }

  private void beginAnew(Machine voter) {
    block(voter);
    if (voter.isUp()) {
      voter.kill();
    }
    later(LOOKS_IN_A_TIMEOUT, voter::start);
  }

  /** After a part of an election timeout, unless nothing goes wrong any more then. */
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
