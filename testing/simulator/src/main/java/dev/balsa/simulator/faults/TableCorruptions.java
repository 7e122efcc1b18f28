package dev.balsa.simulator.faults;

import dev.balsa.log.files.ListedFile;
import dev.balsa.simulator.disk.FileCorruption;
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
 * Corrupts tables on a minority of the members, and checks that each member repairs them without a
 * new ID. Unlike a corrupt log, a corrupt table is repaired, so a member can be hit again.
 */
public final class TableCorruptions {
  private static final int TRIES_MAX = 20;

  /** The time for the scrubber to find a corrupt table and for the repair, in election timeouts. */
  private static final int REPAIR_TIMEOUTS_MAX = 1_000;

  private record Corruption(Machine machine, long member, ListedFile table, Inode file) {}

  private final World world;
  private final Nemesis nemesis;
  private final List<Corruption> open = new ArrayList<>();

  TableCorruptions(World world, Nemesis nemesis) {
    this.world = world;
    this.nemesis = nemesis;
  }

  /** Corrupts a listed table once the disk is idle, if a majority keeps intact tables. */
  void corrupt(Machine machine, SeededRandom own) {
    corrupt(machine, own, 0);
  }

  private void corrupt(Machine machine, SeededRandom own, int tried) {
    List<ListedFile> tables = machine.stateFiles().durableList();
    if (nemesis.isOver() || tables.isEmpty() || !admits(machine)) {
      return;
    }
    ListedFile table = own.pick(tables);
    FileCorruption kind = own.pick(List.of(FileCorruption.values()));
    Inode file = machine.disk().corrupt(table.fileName(), kind, own);
    if (file != null) {
      world.trace(machine.member(), "has a corrupt table: " + kind + " in " + table.name());
      open.add(new Corruption(machine, machine.member(), table, file));
      Incarnation process = machine.process();
      // Otherwise, a job or the scrubber finds the corruption.
      if (process != null && own.below(2) == 0) {
        TableClients.readAll(world, process, process.store().view());
      }
    } else if (tried < TRIES_MAX) {
      world.at(
          world.nowNanos() + own.below(world.plan().electionNanos()),
          () -> corrupt(machine, own, tried + 1));
    }
  }

  private boolean admits(Machine machine) {
    removeHealed();
    long intact =
        world.machines().stream()
            .filter(each -> each != machine)
            .filter(each -> open.stream().noneMatch(corruption -> corruption.machine == each))
            .count();
    return intact > world.size() / 2;
  }

  private void removeHealed() {
    open.removeIf(corruption -> {
      Inode now = corruption.machine.disk().durableFiles().get(corruption.table.fileName());
      boolean healed =
          (now != null && now != corruption.file)
              || !corruption.machine.stateFiles().durableList().contains(corruption.table);
      if (healed) {
        world.mark(SimMarks.TABLE_CORRUPTION_HEALED);
      }
      return healed;
    });
  }

  /** Runs the cluster, whose members must all be healthy, until no listed table is corrupt. */
  public void awaitRepairs() {
    long electionNanos = world.plan().electionNanos();
    long deadline = world.nowNanos() + REPAIR_TIMEOUTS_MAX * electionNanos;
    for (removeHealed(); !open.isEmpty(); removeHealed()) {
      Corruption corruption = open.getFirst();
      if (world.nowNanos() >= deadline || corruption.machine.member() != corruption.member) {
        throw new InvariantViolation(
            "a corrupt table is repaired under the same ID",
            "member " + corruption.member + " did not repair " + corruption.table.name());
      }
      world.runUntil(world.nowNanos() + electionNanos);
    }
  }
}
