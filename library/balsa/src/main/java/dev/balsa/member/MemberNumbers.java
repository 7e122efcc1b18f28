package dev.balsa.member;

import dev.balsa.Member;
import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.MembershipTarget;
import dev.balsa.log.directory.MemberId;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * Translates between the numbers that a program gives its members and the ids that configurations
 * use. They differ for a member that has lost its data directory and came back with another one.
 *
 * @param members with their ids
 */
public record MemberNumbers(MembershipTarget members) {
  /** The members of a configuration; of two directories of one member the later one. */
  public static List<Member> of(Configuration configuration) {
    TreeMap<Long, Member> members = new TreeMap<>();
    for (Address each : configuration.addresses()) {
      long number = MemberId.number(each.member());
      members.put(number, Member.of(number, each.address()));
    }
    return List.copyOf(members.values());
  }

  /** The members as a program knows them. */
  public MembershipTarget shown() {
    return translated(members, MemberId::number);
  }

  /** The same members with their ids; new ones have none but their number. */
  public MembershipTarget meant(MembershipTarget change) {
    return translated(change, this::id);
  }

  /** The id of the member with a number, or the number itself if there is none. */
  public long id(long number) {
    for (List<Long> some : List.of(members.voters(), members.learners())) {
      for (long id : some) {
        if (MemberId.number(id) == number) {
          return id;
        }
      }
    }
    return number;
  }

  private static MembershipTarget translated(
      MembershipTarget change, LongUnaryOperator translation) {
    return new MembershipTarget(
        change.voters().stream().map(translation::applyAsLong).sorted().toList(),
        change.learners().stream().map(translation::applyAsLong).sorted().toList(),
        change.addresses().stream()
            .map(each -> new Address(translation.applyAsLong(each.member()), each.address()))
            .sorted(Comparator.comparingLong(Address::member))
            .toList());
  }
}
