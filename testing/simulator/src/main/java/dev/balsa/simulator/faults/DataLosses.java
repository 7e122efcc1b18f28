package dev.balsa.simulator.faults;

import dev.balsa.simulator.disk.Damage;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.SimDataDirectory;
import dev.balsa.simulator.machine.World;

/**
 * Takes data away from machines, as far as the {@link dev.balsa.simulator.machine.FaultAtlas}
 * admits it and as soon as others can notice it.
 */
final class DataLosses {
  private static final int TRIES_MAX = 100;
  private static final int STARTS_MAX = 10;

  private final World world;
  private final Nemesis nemesis;
  private final long electionNanos;

  DataLosses(World world, Nemesis nemesis) {
    this.world = world;
    this.nemesis = nemesis;
    this.electionNanos = world.plan().electionNanos();
  }

  /**
   * Whether the next loss is noticed for sure: a replacement remembers no peers, and would let in
   * an old directory that waits to be started (docs/server/repair.md, What remains). So where members
   * rejoin, one loss is noticed before the next one comes.
   */
  private boolean isNextNoticed() {
    return !world.plan().membership().rejoins()
        || world.machines().stream()
            .noneMatch(each -> each.loss().isLost() || each.disk().damage() != null);
  }

  /** Damages a disk once it is idle and holds something that can be damaged in this way. */
  void damage(Machine machine, Damage kind, SeededRandom own) {
    damage(machine, kind, own, 0);
  }

  private void damage(Machine machine, Damage kind, SeededRandom own, int tried) {
    if (!nemesis.isOver()
        && world.atlas().admits(machine.member())
        && !(isNextNoticed() && machine.loss().damage(kind))
        && tried < TRIES_MAX) {
      world.at(
          world.nowNanos() + own.below(electionNanos / 4),
          () -> damage(machine, kind, own, tried + 1));
    }
  }

  /** Copies a directory, and puts the copy back once its peers have met a later start. */
  void putBackLater(Machine machine, SeededRandom own) {
    putBackLater(machine, machine.loss().backup(), own, 0);
  }

  private void putBackLater(
      Machine machine, SimDataDirectory.Backup backup, SeededRandom own, int tried) {
    world.at(
        world.nowNanos() + own.spread(electionNanos, 40 * electionNanos),
        () -> {
          if (nemesis.isOver()
              || machine.member() != backup.identity().memberId()
              || !world.atlas().admits(machine.member())
              || tried > STARTS_MAX) {
            return;
          }
          if (!isNextNoticed()) {
            putBackLater(machine, backup, own, tried + 1);
          } else if (machine.loss().isRememberedSince(backup.identity().bootCounter())) {
            machine.loss().putBack(backup);
            nemesis.startLater(machine, own);
          } else {
            nemesis.killed(machine, own, false);
            putBackLater(machine, backup, own, tried + 1);
          }
        });
  }

  /** Starts a copy of a directory beside the original. */
  void copyBeside(Machine machine) {
    Incarnation original = machine.process();
    if (original != null && !machine.loss().isLost()) {
      world.network().handshakes().copyDials(original);
    }
  }

  /** Wipes a directory once its peers have met it. */
  void wipe(Machine machine, SeededRandom own) {
    wipe(machine, own, 0);
  }

  private void wipe(Machine machine, SeededRandom own, int tried) {
    if (nemesis.isOver() || !world.atlas().admits(machine.member())) {
      return;
    }
    if (isNextNoticed() && machine.loss().isRememberedSince(0)) {
      machine.loss().wipe();
      nemesis.startLater(machine, own);
    } else if (tried < TRIES_MAX) {
      world.at(
          world.nowNanos() + own.below(4 * electionNanos), () -> wipe(machine, own, tried + 1));
    }
  }
}
