package dev.balsa.simulator.invariants;

import dev.balsa.log.directory.MemberId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

/** Something that a property keeps for each member. */
final class PerMember<T> {
  private final Supplier<T> first;
  private final List<T> kept = new ArrayList<>();
  private final Map<Long, T> ofSuccessors = new LinkedHashMap<>();

  /** Empty at first; the supplier makes the first value of a member. */
  PerMember(Supplier<T> first) {
    this.first = first;
  }

  /** The value of a member. */
  T of(Member member) {
    return of(member.id);
  }

  /** The value of a member. */
  T of(long member) {
    if (MemberId.isSuccessor(member)) {
      return ofSuccessors.computeIfAbsent(member, any -> first.get());
    }
    while (kept.size() < member) {
      kept.add(first.get());
    }
    return kept.get((int) member - 1);
  }

  /** Replaces the value of a member by the result of a function of both. */
  void merge(long member, T value, BinaryOperator<T> both) {
    set(member, both.apply(of(member), value));
  }

  /** The values of all members. */
  List<T> all() {
    if (ofSuccessors.isEmpty()) {
      return kept;
    }
    List<T> all = new ArrayList<>(kept);
    all.addAll(ofSuccessors.values());
    return all;
  }

  /** Removes the value of a member. */
  void clear(Member member) {
    of(member);
    set(member.id, first.get());
  }

  private void set(long member, T value) {
    if (MemberId.isSuccessor(member)) {
      ofSuccessors.put(member, value);
    } else {
      kept.set((int) member - 1, value);
    }
  }
}
