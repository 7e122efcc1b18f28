package dev.balsa.simulator.machine;

import dev.balsa.core.Configuration;
import dev.balsa.simulator.invariants.ObservedCluster;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Decides which disks may be damaged or lost. Everything that a majority held keeps a good copy,
 * and a majority of good members can go on: so no acknowledged write may be lost.
 */
public final class FaultAtlas {
  /*
   * Per run and not per range of indexes: a member whose log is damaged stays down until it can be
   * repaired from its peers, so each one hit is one vote less until the end.
   *
   * Where members change, each one hit is a vote less in every configuration that may still come into
   * force, until there is none any more that names it.
   */
  private interface Survivable {
    /** Whether a member may be lost, after which all these are. */
    boolean is(long member, Set<Long> lost);
  }

  private final Survivable survivable;
  private final Set<Long> hit = new TreeSet<>();

  private FaultAtlas(Survivable survivable) {
    this.survivable = survivable;
  }

  /** Of members that stay the same. */
  public FaultAtlas(int members) {
    this((member, lost) -> lost.size() <= (members - 1) / 2);
  }

  /** For a cluster with membership changes and replacements. */
  public static FaultAtlas ofChanging(ObservedCluster cluster) {
    return new FaultAtlas((member, lost) -> {
      List<Configuration> ahead = cluster.ahead();
      return ahead.stream().allMatch(each -> leavesMajority(each, lost))
          && ahead.stream().anyMatch(each -> each.isMember(member));
    });
  }

  private static boolean leavesMajority(Configuration configuration, Set<Long> lost) {
    LongPredicate left = id -> !lost.contains(id);
    return configuration.isQuorum(left)
        && (!configuration.isStaging() || new Configuration(configuration.next()).isQuorum(left));
  }

  /** Whether this member's disk may be damaged now; each is at most once. */
  public boolean admits(long member) {
    Set<Long> lost = new TreeSet<>(hit);
    return lost.add(member) && survivable.is(member, lost);
  }

  /** A member's disk was damaged. */
  public void hit(long member) {
    hit.add(member);
  }

  /** Whether everything that was synced on this member's disk is as it was written. */
  public boolean isGood(long member) {
    return !hit.contains(member);
  }

  /** Whether enough of some voters are good to decide. */
  public boolean mayDecide(List<Long> voters) {
    return leavesMajority(new Configuration(voters), hit);
  }
}
