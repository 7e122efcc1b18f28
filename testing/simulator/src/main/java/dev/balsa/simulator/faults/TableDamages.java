package dev.balsa.simulator.faults;

import dev.balsa.log.files.ListedFile;
import dev.balsa.simulator.disk.FileDamage;
import dev.balsa.simulator.disk.Inode;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.invariants.InvariantViolation;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.marks.SimMarks;
import dev.balsa.simulator.store.TableClients;
import java.util.ArrayList;
import java.util.List;

/**
 * Damages tables on a minority of the members, and checks that each member gets rid of the damage
 * without a new ID. Unlike a corrupt log, a corrupt table is repaired, so a member can be hit
 * again.
 */
public final class TableDamages {
  private static final int TRIES_MAX = 20;

  /** The time for the scrubber to find a damaged table and for the repair, in election timeouts. */
  private static final int REPAIR_TIMEOUTS_MAX = 1_000;

  private record Damage(Machine machine, long member, ListedFile table, Inode file) {}

  private final World world;
  private final Nemesis nemesis;
  private final List<Damage> open = new ArrayList<>();

  TableDamages(World world, Nemesis nemesis) {
    this.world = world;
    this.nemesis = nemesis;
  }

  /** Damages a listed table once the disk is idle, if a majority keeps intact tables. */
  void damage(Machine machine, SeededRandom own) {
    damage(machine, own, 0);
  }

  private void damage(Machine machine, SeededRandom own, int tried) {
    List<ListedFile> tables = machine.stateFiles().durableList();
    if (nemesis.isOver() || tables.isEmpty() || !admits(machine)) {
      return;
    }
    ListedFile table = own.pick(tables);
    FileDamage kind = own.pick(List.of(FileDamage.values()));
    Inode file = machine.disk().damage(table.fileName(), kind, own);
    if (file != null) {
      world.trace(machine.member(), "has a damaged table: " + kind + " in " + table.name());
      open.add(new Damage(machine, machine.member(), table, file));
      Incarnation process = machine.process();
      // Otherwise, a job or the scrubber finds the damage.
      if (process != null && !process.isWitness() && own.below(2) == 0) {
        TableClients.readAll(world, process, process.store().view());
      }
    } else if (tried < TRIES_MAX) {
      world.at(
          world.nowNanos() + own.below(world.plan().electionNanos()),
          () -> damage(machine, own, tried + 1));
    }
  }

  /** A witness does not count as intact, because it cannot take a snapshot for a repair. */
  private boolean admits(Machine machine) {
    removeHealed();
    long intact =
        world.machines().stream()
            .filter(each -> each != machine && !world.plan().isWitness(each.id()))
            .filter(each -> open.stream().noneMatch(damage -> damage.machine == each))
            .count();
    return intact > world.size() / 2;
  }

  private void removeHealed() {
    open.removeIf(damage -> {
      Inode now = damage.machine.disk().durableFiles().get(damage.table.fileName());
      boolean healed =
          (now != null && now != damage.file)
              || !damage.machine.stateFiles().durableList().contains(damage.table);
      if (healed) {
        world.mark(SimMarks.TABLE_DAMAGE_HEALED);
      }
      return healed;
    });
  }

  /** Runs the cluster, whose members must all be healthy, until no listed table is damaged. */
  public void awaitRepairs() {
    long electionNanos = world.plan().electionNanos();
    long deadline = world.nowNanos() + REPAIR_TIMEOUTS_MAX * electionNanos;
    for (removeHealed(); !open.isEmpty(); removeHealed()) {
      Damage damage = open.getFirst();
      if (world.nowNanos() >= deadline || damage.machine.member() != damage.member) {
        throw new InvariantViolation(
            "a damaged table is repaired under the same ID",
            "member " + damage.member + " did not repair " + damage.table.name());
      }
      world.runUntil(world.nowNanos() + electionNanos);
    }
  }
}
