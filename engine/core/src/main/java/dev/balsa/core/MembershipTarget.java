package dev.balsa.core;

import dev.balsa.core.Configuration.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members that an operator wants: any set of voters and learners, in one request (dissertation
 * §4.3).
 *
 * @param voters the future voters; ascending, 1 to {@value Configuration#VOTERS_MAX}
 * @param learners the future learners; ascending, none of them a voter, at most {@value
 *     Configuration#LEARNERS_MAX}
 * @param addresses those that are new or have changed, ascending by member; the others stay as they
 *     are
 */
public record MembershipTarget(List<Long> voters, List<Long> learners, List<Address> addresses) {
  /**
   * Checks that a cluster can have these members.
   *
   * @throws IllegalArgumentException naming the members that do not fit
   */
  public MembershipTarget {
    Configuration target = new Configuration(voters, List.of(), learners, List.of(), addresses);
    if (target.isNone()) {
      throw new IllegalArgumentException(
          "a cluster has 1 to " + Configuration.VOTERS_MAX + " voters, not 0");
    }
    voters = target.voters();
    learners = target.learners();
    addresses = target.addresses();
  }

  /** The members of a configuration, as they will be at the end of its change. */
  public static MembershipTarget from(Configuration configuration) {
    return new MembershipTarget(configuration.targetVoters(), configuration.learners(), List.of());
  }

  /**
   * With one more voter; a learner is promoted.
   *
   * @param address where it is; empty if that is known already or does not matter
   * @throws IllegalArgumentException if it votes already, or there are too many
   */
  public MembershipTarget withVoter(long member, String address) {
    require(!voters.contains(member), "member " + member + " is a voter already");
    return new MembershipTarget(
        with(voters, member), without(learners, member), with(member, address));
  }

  /**
   * With one more learner; a voter is demoted.
   *
   * @param address as in {@link #withVoter}
   * @throws IllegalArgumentException if it is one already, there are too many, or no voter would be
   *     left
   */
  public MembershipTarget withLearner(long member, String address) {
    require(!learners.contains(member), "member " + member + " is a learner already");
    return new MembershipTarget(
        without(voters, member), with(learners, member), with(member, address));
  }

  /**
   * Without a member.
   *
   * @throws IllegalArgumentException if it has no place, or no voter would be left
   */
  public MembershipTarget without(long member) {
    require(
        voters.contains(member) || learners.contains(member),
        "member " + member + " has no place in the cluster");
    List<Address> left = new ArrayList<>(addresses);
    left.removeIf(each -> each.member() == member);
    return new MembershipTarget(without(voters, member), without(learners, member), left);
  }

  /**
   * With a new voter in the place of another one, for example of a dead one.
   *
   * @param address as in {@link #withVoter}
   * @throws IllegalArgumentException if the old one does not vote, or the new one does
   */
  public MembershipTarget replacing(long member, long by, String address) {
    require(voters.contains(member), "member " + member + " is no voter");
    require(!voters.contains(by), "member " + by + " is a voter already");
    List<Address> left = new ArrayList<>(with(by, address));
    left.removeIf(each -> each.member() == member);
    return new MembershipTarget(with(without(voters, member), by), without(learners, by), left);
  }

  /**
   * With a member elsewhere.
   *
   * @throws IllegalArgumentException if it has no place, or the address is empty or too long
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
   * The configuration that begins the way from a stable or staging one to this: staging if a future
   * voter has to catch up first, stable if the voters stay, joint otherwise.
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

  /**
   * The joint configuration in which voters leave that this, and not the change that is going on,
   * removes: they need not wait for those that catch up. The one in force if there are none.
   */
  Configuration removal(Configuration now) {
    List<Long> left = new ArrayList<>(now.voters());
    left.removeIf(member -> now.next().contains(member) && !voters.contains(member));
    boolean onlyRemoves = now.next().containsAll(voters) && !now.voters().containsAll(voters);
    return onlyRemoves && !left.isEmpty() && left.size() < now.voters().size()
        ? step(now, left, now.voters(), voters)
        : now;
  }

  private Configuration step(
      Configuration now, List<Long> newVoters, List<Long> outgoing, List<Long> next) {
    Configuration bare = new Configuration(newVoters, outgoing, learners, next, List.of());
    TreeMap<Long, Address> known = new TreeMap<>();
    now.addresses().forEach(each -> known.put(each.member(), each));
    addresses.forEach(each -> known.put(each.member(), each));
    return withAddresses(bare, List.copyOf(known.values()));
  }

  /**
   * From staging to joint.
   *
   * @param newVoters the future voters, or those that go first because others must still catch up
   */
  static Configuration joint(Configuration staging, List<Long> newVoters) {
    List<Long> next = newVoters.containsAll(staging.next()) ? List.of() : staging.next();
    return new Configuration(
        newVoters, staging.voters(), staging.learners(), next, staging.addresses());
  }

  /** From joint to stable, or back to staging for those that must still catch up. */
  static Configuration afterJoint(Configuration joint) {
    Configuration bare =
        new Configuration(joint.voters(), List.of(), joint.learners(), joint.next(), List.of());
    return withAddresses(bare, joint.addresses());
  }

  /** The addresses of those that still have a place. */
  private static Configuration withAddresses(Configuration bare, List<Address> known) {
    List<Address> left = new ArrayList<>(known);
    left.removeIf(each -> !bare.isMember(each.member()));
    return new Configuration(bare.voters(), bare.outgoing(), bare.learners(), bare.next(), left);
  }
}
