package dev.balsa.core;

import dev.balsa.core.Configuration.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The desired result of a membership change: an arbitrary set of voters and learners (dissertation
 * §4.3).
 *
 * @param voters the target voters in ascending order; 1 to {@value Configuration#VOTERS_MAX}
 * @param learners the target learners in ascending order, disjoint from the voters; at most {@value
 *     Configuration#LEARNERS_MAX}
 * @param addresses the new or changed addresses, in order of member ID; other addresses are
 *     unchanged
 */
public record MembershipTarget(List<Long> voters, List<Long> learners, List<Address> addresses) {
  /**
   * Validates the members.
   *
   * @throws IllegalArgumentException if they do not form a valid configuration
   */
  public MembershipTarget {
    Configuration target = new Configuration(voters, List.of(), learners, List.of(), addresses);
    if (target.isNone()) {
      throw new IllegalArgumentException(
          "a cluster must have 1 to " + Configuration.VOTERS_MAX + " voters, not 0");
    }
    voters = target.voters();
    learners = target.learners();
    addresses = target.addresses();
  }

  /** Returns the members that a configuration will have when any change in progress completes. */
  public static MembershipTarget from(Configuration configuration) {
    return new MembershipTarget(configuration.targetVoters(), configuration.learners(), List.of());
  }

  /**
   * Returns a copy with an additional voter, promoting the member if it is a learner.
   *
   * @param address the member's address, or an empty string if it is already known or not needed
   * @throws IllegalArgumentException if the member is already a voter, or there would be too many
   *     voters
   */
  public MembershipTarget withVoter(long member, String address) {
    require(!voters.contains(member), "member " + member + " is already a voter");
    return new MembershipTarget(
        with(voters, member), without(learners, member), with(member, address));
  }

  /**
   * Returns a copy with an additional learner, demoting the member if it is a voter.
   *
   * @param address as in {@link #withVoter}
   * @throws IllegalArgumentException if the member is already a learner, there would be too many
   *     learners, or no voter would remain
   */
  public MembershipTarget withLearner(long member, String address) {
    require(!learners.contains(member), "member " + member + " is already a learner");
    return new MembershipTarget(
        without(voters, member), with(learners, member), with(member, address));
  }

  /**
   * Returns a copy without the given member.
   *
   * @throws IllegalArgumentException if it is not a member, or no voter would remain
   */
  public MembershipTarget without(long member) {
    require(
        voters.contains(member) || learners.contains(member),
        "member " + member + " is not in the cluster");
    List<Address> left = new ArrayList<>(addresses);
    left.removeIf(each -> each.member() == member);
    return new MembershipTarget(without(voters, member), without(learners, member), left);
  }

  /**
   * Returns a copy in which a new voter replaces an existing one, such as a failed server.
   *
   * @param address as in {@link #withVoter}
   * @throws IllegalArgumentException if the old member is not a voter, or the new one already is
   */
  public MembershipTarget replacing(long member, long by, String address) {
    require(voters.contains(member), "member " + member + " is not a voter");
    require(!voters.contains(by), "member " + by + " is already a voter");
    List<Address> left = new ArrayList<>(with(by, address));
    left.removeIf(each -> each.member() == member);
    return new MembershipTarget(with(without(voters, member), by), without(learners, by), left);
  }

  /**
   * Returns a copy with a new address for the member.
   *
   * @throws IllegalArgumentException if it is not a member, or the address is empty or too long
   */
  public MembershipTarget at(long member, String address) {
    require(!address.isEmpty(), "the address of member " + member + " is empty");
    return new MembershipTarget(voters, learners, with(member, address));
  }

  private List<Address> with(long member, String address) {
    TreeMap<Long, Address> all = new TreeMap<>();
    addresses.forEach(each -> all.put(each.member(), each));
    if (!address.isEmpty()) {
      all.put(member, new Address(member, address));
    }
    return List.copyOf(all.values());
  }

  private static List<Long> with(List<Long> members, long member) {
    TreeSet<Long> all = new TreeSet<>(members);
    all.add(member);
    return List.copyOf(all);
  }

  private static List<Long> without(List<Long> members, long member) {
    List<Long> left = new ArrayList<>(members);
    left.removeIf(each -> each == member);
    return left;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /**
   * Returns the first configuration on the path from a stable or staging configuration to this
   * target: stable if the voters are unchanged, staging if a new voter must catch up, and joint
   * otherwise.
   */
  Configuration firstStep(Configuration now) {
    List<Long> old = now.voters();
    if (voters.equals(old)) {
      return step(now, voters, List.of(), List.of());
    }
    return old.containsAll(voters)
        ? step(now, voters, old, List.of())
        : step(now, old, List.of(), voters);
  }

  private Configuration step(
      Configuration now, List<Long> newVoters, List<Long> outgoing, List<Long> next) {
    Configuration bare =
        new Configuration(newVoters, outgoing, learners, next, List.of(), now.level());
    TreeMap<Long, Address> known = new TreeMap<>();
    now.addresses().forEach(each -> known.put(each.member(), each));
    addresses.forEach(each -> known.put(each.member(), each));
    known.keySet().retainAll(bare.members());
    return new Configuration(
        newVoters, outgoing, learners, next, List.copyOf(known.values()), now.level());
  }

  /** Returns the joint configuration that follows a staging one. */
  static Configuration joint(Configuration staging) {
    return from(staging).step(staging, staging.next(), staging.voters(), List.of());
  }

  /** Returns a staging configuration in which one member has joined or left the voters. */
  static Configuration toggled(Configuration staging, long member) {
    List<Long> old = staging.voters();
    List<Long> voters = old.contains(member) ? without(old, member) : with(old, member);
    return from(staging).step(staging, voters, List.of(), staging.next());
  }

  /** Returns the stable configuration that follows a joint one. */
  static Configuration afterJoint(Configuration joint) {
    return from(joint).step(joint, joint.voters(), List.of(), List.of());
  }
}
