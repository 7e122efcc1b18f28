package dev.balsa.internal.member;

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
 * Translates between the member numbers that applications use and the IDs in configurations. They
 * differ for a member that lost its data directory and rejoined with a new one.
 *
 * @param members the current membership, with IDs
 */
public record MemberNumbers(MembershipTarget members) {
  /** Returns the members of a configuration, using the latest incarnation of each. */
  public static List<Member> of(Configuration configuration) {
    TreeMap<Long, Member> members = new TreeMap<>();
    for (Address each : configuration.addresses()) {
      long number = MemberId.number(each.member());
      members.put(number, Member.of(number, each.address()));
    }
    return List.copyOf(members.values());
  }

  /** Returns the membership with member numbers in place of IDs. */
  public MembershipTarget withNumbers() {
    return translated(members, MemberId::number);
  }

  /** Translates member numbers to IDs. A new member's ID is its number. */
  public MembershipTarget withIds(MembershipTarget change) {
    return translated(change, this::id);
  }

  /** Returns the ID of the member with the given number, or the number itself if there is none. */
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
