package dev.balsa.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.RarePath;
import dev.balsa.testing.FaultsTest;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks the coverage of the seeds, because digests of idle simulations would prove nothing. */
@FaultsTest
final class SeedsTest {
  private static final int ENOUGH = 40;

  /** The marks of leadership transfers and priorities. */
  private static final List<String> OF_LEADERSHIP =
      List.of(
          "timeout-now request started an election",
          "leadership goes to a member of higher priority",
          "leadership transfer started",
          "leadership transfer done",
          "leadership transfer ended with a third member leading",
          "leadership transfer timed out",
          "proposal rejected, a leadership transfer is in progress",
          "vote request handled for a leadership transfer",
          "timeout-now request ignored");

  /** The marks that only membership changes produce. */
  private static final Set<RarePath> OF_MEMBERSHIP =
      EnumSet.of(
          RarePath.CAMPAIGN_WITHOUT_VOTE,
          RarePath.CHANGE_CAUGHT_UP,
          RarePath.CHANGE_REPLACED,
          RarePath.CHANGE_TAKEN_OVER,
          RarePath.CHANGE_WAITS,
          RarePath.CONFIGURATION_TRUNCATED,
          RarePath.DEPARTED_KNOWS,
          RarePath.DEPARTED_SILENT,
          RarePath.LEADER_LEFT,
          RarePath.PRE_VOTE_OF_REMOVED);

  private static final List<String> OF_FULL_DISKS =
      List.of(
          "election skipped, the disk is full",
          "entries not appended, the disk is full",
          "leader stepped down, its disk is full",
          "proposal rejected, no majority has space");

  @Test
  void enoughSeedsHoldMoreThanOneElection() {
    assertThat(seedsWith(run -> run.count(World.ELECTED) > 1)).isGreaterThanOrEqualTo(ENOUGH);
  }

  @Test
  void enoughSeedsTruncateConflictingEntries() {
    assertThat(seedsWith(run -> run.count("conflicting entries truncated") > 0))
        .isGreaterThanOrEqualTo(ENOUGH);
  }

  @Test
  void enoughSeedsLoseUnsyncedWrites() {
    assertThat(seedsWith(run -> run.count(World.WRITES_LOST) > 0)).isGreaterThanOrEqualTo(ENOUGH);
  }

  @Test
  void enoughSeedsReachCommonMarks() {
    List<String> common =
        List.of(
            "append rejected, the previous entry is missing",
            "entries for a follower requested from disk",
            "entries from disk no longer needed",
            "follower's window is full",
            "heartbeat acknowledged during a write",
            "leader stepped down, no majority responds",
            "leader inherited entries not known to be committed",
            "commit waits, the majority has only entries of earlier terms",
            "pre-vote rejected, the candidate's log is behind",
            "reads rejected, leadership lost");
    for (String mark : common) {
      assertThat(seedsWith(run -> run.count(mark) > 0)).as(mark).isGreaterThanOrEqualTo(ENOUGH);
    }
  }

  @Test
  void seedsReachNearlyAllCoreMarks() {
    Set<String> all = texts(EnumSet.allOf(RarePath.class));
    Set<String> missed = new TreeSet<>(all);
    // This run has no snapshots, membership changes, full disks or leadership transfers.
    missed.removeIf(mark -> mark.contains("snapshot"));
    assertThat(all).containsAll(OF_LEADERSHIP);
    missed.removeAll(OF_LEADERSHIP);
    missed.removeAll(texts(OF_MEMBERSHIP));
    assertThat(all).containsAll(OF_FULL_DISKS);
    missed.removeAll(OF_FULL_DISKS);
    SeedResult.ALL.forEach(run -> missed.removeAll(run.world().marks().keySet()));
    assertThat(missed).as("marks not reached").hasSizeLessThanOrEqualTo(6);
  }

  private static Set<String> texts(Set<RarePath> marks) {
    return marks.stream().map(RarePath::text).collect(Collectors.toSet());
  }

  @Test
  void everySeedSettlesWithSomethingCommitted() {
    long committed = 0;
    for (SeedResult run : SeedResult.ALL) {
      assertThat(run.world().isSettled()).as(run.line()).isTrue();
      assertThat(run.world().committed()).as(run.line()).isNotEmpty();
      committed += run.world().committed().size();
    }
    assertThat(committed).isGreaterThan(100 * SeedResult.COUNT);
  }

  @Test
  void sameSeedGivesSameDigest() {
    for (long seed = SeedResult.FIRST; seed < SeedResult.FIRST + 10; seed++) {
      assertThat(SeedResult.lines()).contains(Digests.line(seed, Digests.play(seed)));
    }
  }

  @Test
  void anotherSeedGivesAnotherDigest() {
    assertThat(SeedResult.ALL.stream().map(run -> run.world().digest()).distinct())
        .hasSize(SeedResult.COUNT);
  }

  private static long seedsWith(Predicate<SeedResult> what) {
    return SeedResult.ALL.stream().filter(what).count();
  }
}
