package dev.balsa.simulator.machine;

import dev.balsa.core.Entry;
import dev.balsa.node.DivergedException;
import dev.balsa.node.Divergence;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.marks.SimMarks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * State machines that once answer differently from the others: such a member must be found, named
 * and, if a majority agrees, stopped, and no other member.
 */
public final class StateCorruption {
  /*
   * Only the answer to a command is different, and only where others have applied the command
   * before and no client waits for it: so the answers to clients can be checked as always. The
   * state is corrupted in memory, until the process ends or a snapshot replaces it; a corrupted
   * member takes no snapshot. Each corruption is different, so that two corrupted members never
   * agree.
   */

  /**
   * Election timeouts after the last fault within which the corruption must be found, with as many
   * writes as needed.
   */
  private static final int FOUND_TIMEOUTS_MAX = 60;

  private static final int WRITES_AT_ONCE = 8;

  /** Corruptions that the final report names, at most. */
  private static final int TOLD_MAX = 8;

  private record Bend(long member, long index) {}

  private record Saying(Incarnation by, Divergence divergence) {}

  private final World world;
  private final Set<Long> due = new HashSet<>();
  private final Set<Long> dueAtOnce = new HashSet<>();
  private final List<Bend> bends = new ArrayList<>();
  private final List<Saying> said = new ArrayList<>();
  private long appliedIndex;

  public StateCorruption(World world) {
    this.world = world;
  }

  /** Some command that a member is not the first to apply is applied otherwise there. */
  public void bend(Machine machine) {
    due.add(machine.id());
  }

  /** The next command is applied otherwise by a member. */
  public void bendAtOnce(Machine machine) {
    dueAtOnce.add(machine.id());
  }

  /** Whether this entry is applied otherwise; asked once for each. */
  boolean strikes(Machine machine, Entry entry) {
    boolean strikes =
        dueAtOnce.remove(machine.id())
            || (due.contains(machine.id())
                && entry.index() <= appliedIndex
                && SessionCommand.decode(entry.payload()) instanceof SessionCommand.Plain
                && !world.observer().hasOpenRequests(machine));
    if (strikes) {
      due.remove(machine.id());
      bends.add(new Bend(machine.id(), entry.index()));
      world.mark(SimMarks.BENT_STATE);
      world.trace(machine.id(), "applies entry " + entry.index() + " otherwise than others");
    }
    return strikes;
  }

  /** A member has applied an entry. */
  void applied(Entry entry) {
    appliedIndex = Math.max(appliedIndex, entry.index());
  }

  /** A member reports that states differ. */
  void said(Incarnation by, Divergence divergence) {
    said.add(new Saying(by, divergence));
    if (divergence.agreed() == null) {
      world.mark(SimMarks.DIVERGENCE_UNDECIDED);
    }
    if (bends.stream()
        .noneMatch(bend ->
            divergence.hashes().containsKey(bend.member()) && names(divergence, bend.index()))) {
      throw new BrokenProperty(
          "a reported difference of states names its place",
          "member " + by.machine().id() + " says " + divergence + ", and there were " + bends);
    }
  }

  private static boolean names(Divergence divergence, long index) {
    return divergence.equalIndex() < index && index <= divergence.index();
  }

  /** A node stopped because its state is not that of a majority. */
  void stopped(Incarnation process, DivergedException found) {
    world.mark(SimMarks.DIVERGENCE_FOUND);
    long corruptedIndex = process.corruptedIndex();
    if (corruptedIndex == 0 || !names(found.divergence(), corruptedIndex)) {
      throw new BrokenProperty(
          "only a member with a different state stops",
          "member "
              + process.machine().id()
              + (corruptedIndex == 0
                  ? " is in the right state"
                  : " differs from entry " + corruptedIndex)
              + ", and stops: "
              + found.getMessage());
    }
  }

  /** Ends the corruption of states; after enough writes every corrupted member must be found. */
  public void uncover(List<Machine> healed, Runnable write) {
    due.clear();
    dueAtOnce.clear();
    long electionNanos = world.plan().electionNanos();
    long deadline = world.nowNanos() + FOUND_TIMEOUTS_MAX * electionNanos;
    Map<Machine, Incarnation> bent = new LinkedHashMap<>();
    for (Machine machine : healed) {
      Incarnation process = machine.process();
      if (process != null && process.corruptedIndex() > 0) {
        bent.put(machine, process);
      }
    }
    while (!bent.values().stream().allMatch(process -> isUncovered(process, healed))) {
      if (world.nowNanos() >= deadline) {
        throw new BrokenProperty(
            "a state that differs is found",
            "no member found it among "
                + bent.keySet().stream().map(Machine::id).toList()
                + " after "
                + bends.subList(Math.max(0, bends.size() - TOLD_MAX), bends.size())
                + "; the last that was said is "
                + (said.isEmpty() ? "nothing" : said.getLast().divergence()));
      }
      for (int i = 0; i < WRITES_AT_ONCE; i++) {
        write.run();
      }
      world.runUntil(world.nowNanos() + electionNanos / 2);
    }
    while (!bent.isEmpty() && !healed.stream().allMatch(Machine::isUp)) {
      if (world.nowNanos() >= deadline + FOUND_TIMEOUTS_MAX * electionNanos) {
        throw new BrokenProperty("a member with another state starts again", "it did not");
      }
      world.runUntil(world.nowNanos() + electionNanos / 2);
    }
  }

  /** It has stopped if a majority is right; if not, a member has reported the difference. */
  private boolean isUncovered(Incarnation process, List<Machine> healed) {
    if (process.machine().process() != process || process.corruptedIndex() == 0) {
      return true;
    }
    long right = healed.stream().filter(StateCorruption::isRight).count();
    return right < world.plan().configuration().majority()
        && healed.stream().allMatch(other -> saidOf(process.machine(), other));
  }

  /** Whether a running member has reported that two states differ; all corrupted ones do. */
  private boolean saidOf(Machine one, Machine other) {
    return one == other
        || said.stream()
            .anyMatch(saying -> {
              Long hash = saying.divergence().hashes().get(one.id());
              Long another = saying.divergence().hashes().get(other.id());
              return isUp(saying.by()) && hash != null && another != null && !hash.equals(another);
            });
  }

  private static boolean isUp(Incarnation process) {
    return process.machine().process() == process;
  }

  private static boolean isRight(Machine machine) {
    Incarnation process = machine.process();
    return process != null && process.corruptedIndex() == 0;
  }
}
