package dev.balsa.playground;

import dev.balsa.core.MemberState;
import dev.balsa.core.RoleName;
import java.util.ArrayList;
import java.util.List;

/** Injects random faults and repairs them when the fault phase ends. */
final class Nemesis {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final World world;
  private final Plan plan;
  private final long untilNanos;
  private final SplitMix64 chance;

  Nemesis(World world, Plan plan, long untilNanos, SplitMix64 chance) {
    this.world = world;
    this.plan = plan;
    this.untilNanos = untilNanos;
    this.chance = chance;
  }

  void begin() {
    if (plan.faults().pauseMillisMax() > 0) {
      scheduleFault();
      world.at(untilNanos, this::repair);
    }
  }

  private void scheduleFault() {
    long nanos =
        world.nowNanos() + chance.between(1, plan.faults().pauseMillisMax()) * NANOS_PER_MILLI;
    if (nanos < untilNanos) {
      world.at(
          nanos,
          () -> {
            injectFault();
            scheduleFault();
          });
    }
  }

  private void injectFault() {
    switch (chance.below(19)) {
      case 0 -> withSome(true, world::kill);
      case 1, 2 -> withSome(true, world::powerOff);
      case 3 -> world.powerOff(leader());
      case 4, 5, 6, 7, 8, 9 -> withSome(false, world::start);
      case 10, 11 -> isolate(leader());
      case 12 -> split();
      case 13 -> world.cut(randomMember(), randomMember());
      case 14, 15 -> world.heal();
      case 16 -> world.hangDisk(leader(), soon());
      case 17 -> world.pause(randomMember(), soon());
      default -> {
        for (MemberState member : world.members()) {
          world.powerOff(member.id());
        }
      }
    }
  }

  private void repair() {
    world.heal();
    for (MemberState member : world.members()) {
      world.start(member.id());
    }
  }

  private interface Action {
    void on(long member);
  }

  /**
   * Applies an action to a random running or stopped member, or heals the network if there is none.
   */
  private void withSome(boolean running, Action action) {
    List<Long> some = new ArrayList<>();
    for (MemberState member : world.members()) {
      if (member.running() == running) {
        some.add(member.id());
      }
    }
    if (some.isEmpty()) {
      world.heal();
    } else {
      action.on(chance.pick(some));
    }
  }

  private long randomMember() {
    return chance.between(1, plan.members());
  }

  /** Returns the leader with the highest term, or a random member if there is no leader. */
  private long leader() {
    long leader = 0;
    long term = 0;
    for (MemberState member : world.members()) {
      if (member.role() == RoleName.LEADER && member.term() > term) {
        leader = member.id();
        term = member.term();
      }
    }
    return leader == 0 ? randomMember() : leader;
  }

  private void isolate(long member) {
    for (long other = 1; other <= plan.members(); other++) {
      if (other != member) {
        world.cut(member, other);
        world.cut(other, member);
      }
    }
  }

  private void split() {
    int side = chance.between(1, (1 << plan.members()) - 2);
    for (int one = 0; one < plan.members(); one++) {
      for (int other = 0; other < plan.members(); other++) {
        if (((side >> one) & 1) != ((side >> other) & 1)) {
          world.cut(one + 1, other + 1);
        }
      }
    }
  }

  private long soon() {
    int millis = chance.between(1, 4 * plan.settings().electionTimeoutMillis());
    return world.nowNanos() + millis * NANOS_PER_MILLI;
  }
}
