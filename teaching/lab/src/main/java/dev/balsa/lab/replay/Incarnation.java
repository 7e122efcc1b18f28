package dev.balsa.lab.replay;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One process of a node, from start to exit. Its times come from the machine's monotonic clock,
 * which restarts at a reboot; {@link #align} puts all incarnations on one timeline. Not
 * thread-safe.
 */
final class Incarnation {
  /*
   * The wall clock minus the monotonic clock is constant until the machine reboots, suspends or has
   * its clock set. Only a reboot needs a correction, and only if the clocks then overlap, which
   * shows when a node appears to start before its previous process exited.
   */

  /** Covers dates in whole seconds, and the delay between reading the two clocks. */
  private static final long SAME_BOOT_SECONDS = 5;

  /** Long enough that no message is matched across a reboot. */
  private static final long REBOOT_NANOS = 2 * Replay.SKEW_NANOS_MAX;

  /** A reading of the monotonic clock by one incarnation. */
  record Time(Incarnation incarnation, long clockNanos) {
    /** Returns the time on the common timeline. Valid after {@link #align}. */
    long nanos() {
      return clockNanos + incarnation.offsetNanos;
    }
  }

  private final long node;
  private final long startSecond;
  private final long bootSecond;
  private final long startNanos;
  private long endNanos;
  private long offsetNanos;

  /**
   * Creates an incarnation.
   *
   * @param date the wall clock at its start
   * @param startNanos the monotonic clock at its start
   * @param earlier the node's earlier incarnations
   */
  Incarnation(long node, Instant date, long startNanos, List<Incarnation> earlier) {
    this.node = node;
    // A wall clock that was set back must not reorder the incarnations of a node.
    this.startSecond =
        Math.max(date.getEpochSecond(), earlier.isEmpty() ? 0 : earlier.getLast().startSecond + 1);
    this.bootSecond = date.getEpochSecond() - startNanos / 1_000_000_000;
    this.startNanos = startNanos;
    this.endNanos = startNanos;
  }

  /** Returns the time of the latest line. */
  Time now() {
    return new Time(this, endNanos);
  }

  void advance(long nanos) {
    endNanos += nanos;
  }

  /** Places the incarnations of all nodes on one timeline. */
  static void align(List<Incarnation> all) {
    Map<Long, Long> exits = new HashMap<>();
    long offset = 0;
    for (List<Incarnation> boot : byBoot(all)) {
      if (overlaps(boot, offset, exits)) {
        long lastExit = exits.values().stream().max(Long::compare).orElseThrow();
        long firstStart = boot.stream().mapToLong(each -> each.startNanos).min().orElseThrow();
        offset = lastExit + REBOOT_NANOS - firstStart;
      }
      for (Incarnation each : boot) {
        // A busy process notes its clock's origin late, but it starts after its predecessor exits.
        Long exit = exits.get(each.node);
        each.offsetNanos = exit == null ? offset : Math.max(offset, exit - each.startNanos);
        exits.put(each.node, each.now().nanos());
      }
    }
  }

  private static boolean overlaps(List<Incarnation> boot, long offset, Map<Long, Long> exits) {
    return boot.stream()
        .anyMatch(each -> each.startNanos + offset < exits.getOrDefault(each.node, Long.MIN_VALUE));
  }

  /** Splits the incarnations, in start order, wherever the two clocks have moved apart. */
  private static List<List<Incarnation>> byBoot(List<Incarnation> all) {
    List<List<Incarnation>> boots = new ArrayList<>();
    for (Incarnation each :
        all.stream().sorted(Comparator.comparingLong(one -> one.startSecond)).toList()) {
      if (boots.isEmpty()
          || Math.abs(each.bootSecond - boots.getLast().getLast().bootSecond) > SAME_BOOT_SECONDS) {
        boots.add(new ArrayList<>());
      }
      boots.getLast().add(each);
    }
    return boots;
  }
}
