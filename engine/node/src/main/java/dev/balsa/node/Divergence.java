package dev.balsa.node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes members that have different states after applying the same entries. The first entry
 * that they applied differently is after {@code equalIndex} and at or before {@code index}.
 *
 * @param equalIndex the last index before {@code index} at which the states are known to be equal,
 *     or 0 if there is none
 * @param index the first index at which the states are known to differ
 * @param hashes the known state hashes at {@code index}, by member
 * @param majorityHash the state hash of a majority of the voters, or null if there is no majority
 */
public record Divergence(
    long equalIndex, long index, SortedMap<Long, Long> hashes, @Nullable Long majorityHash) {
  /**
   * Checks the indexes.
   *
   * @throws IllegalArgumentException if they are not in order, or if there are no hashes
   */
  public Divergence {
    if (equalIndex < 0 || index <= equalIndex || hashes.isEmpty()) {
      throw new IllegalArgumentException(
          "invalid divergence: equalIndex "
              + equalIndex
              + ", index "
              + index
              + ", hashes "
              + hashes);
    }
    hashes = Collections.unmodifiableSortedMap(new TreeMap<>(hashes));
  }

  /**
   * Returns the members whose state differs from that of a majority, or an empty list if no
   * majority agrees.
   */
  public List<Long> divergedMembers() {
    return divergedMembers(hashes, majorityHash);
  }

  public static List<Long> divergedMembers(Map<Long, Long> hashes, @Nullable Long agreed) {
    List<Long> diverged = new ArrayList<>();
    if (agreed != null) {
      hashes.forEach((member, hash) -> {
        if (!hash.equals(agreed)) {
          diverged.add(member);
        }
      });
    }
    return diverged;
  }

  /** Returns a human-readable description of the entry range and each member's hash. */
  public String describe() {
    List<String> each = new ArrayList<>();
    for (Map.Entry<Long, Long> one : hashes.entrySet()) {
      each.add(String.format("%016x on member %d", one.getValue(), one.getKey()));
    }
    return String.format(
        "the first difference is in entries %d to %d (state hash after entry %d: %s)",
        equalIndex + 1, index, index, String.join(", ", each));
  }
}
