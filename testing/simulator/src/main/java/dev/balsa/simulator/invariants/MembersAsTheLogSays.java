package dev.balsa.simulator.invariants;

import dev.balsa.core.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * The configuration in force at a member is the latest in its log (§6), also after the log was
 * truncated or replaced by a snapshot.
 */
final class MembersAsTheLogSays implements Property {
  /** The member's configuration at the last check, which is skipped if nothing changed. */
  private static final class Seen {
    private @Nullable Configuration inForce;
    private long index;
  }

  private final ObservedCluster cluster;
  private final PerMember<Seen> seen = new PerMember<>(Seen::new);

  MembersAsTheLogSays(ObservedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void knowing(Member member, Configuration inForce) {
    Seen last = seen.of(member);
    long index = member.log.configurationIndex();
    if (index == last.index && inForce.equals(last.inForce)) {
      return;
    }
    last.inForce = inForce;
    last.index = index;
    // A member that waits to be added does not know the first configuration, and a wiped one may
    // have started with another list of members.
    boolean asStarted = index == 0 && member.forgot;
    if (!inForce.isNone() && !asStarted && !inForce.equals(cluster.inForceAt(member))) {
      throw new BrokenProperty(
          "the members are those that the log names",
          member + " goes by " + inForce + ", and its log says " + cluster.inForceAt(member));
    }
  }
}
