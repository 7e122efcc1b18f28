package dev.balsa.node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Members have different states although they applied the same entries. The first entry that they
 * applied differently is after {@code equalIndex} and at most at {@code index}.
 *
 * @param equalIndex the last index before {@code index} at which the states are known to be equal;
 *     0 if none is known
 * @param index the first index at which the states are known to differ
 * @param hashes the state hash at {@code index}, by member, as far as it is known
 * @param agreed the state hash of a majority of the voters; null if there is none
 */
public record Divergence(
    long equalIndex, long index, SortedMap<Long, Long> hashes, @Nullable Long agreed) {
  /**
   * Checks the indexes.
   *
   * @throws IllegalArgumentException if they are not in order, or if there are no hashes
   */
  public Divergence {
    if (equalIndex < 0 || index <= equalIndex || hashes.isEmpty()) {
      throw new IllegalArgumentException(
          "states cannot differ behind " + equalIndex + " up to " + index + " among " + hashes);
    }
    hashes = Collections.unmodifiableSortedMap(new TreeMap<>(hashes));
  }

  /** The members whose state differs from that of a majority; empty if no majority agrees. */
  public List<Long> oddOnes() {
    return oddOnes(hashes, agreed);
  }

  public static List<Long> oddOnes(Map<Long, Long> hashes, @Nullable Long agreed) {
    List<Long> odd = new ArrayList<>();
    if (agreed != null) {
      hashes.forEach((member, hash) -> {
        if (!hash.equals(agreed)) {
          odd.add(member);
        }
      });
    }
    return odd;
  }

  /** Names the entries and the hash of each member, for people. */
  public String where() {
    List<String> each = new ArrayList<>();
    for (Map.Entry<Long, Long> one : hashes.entrySet()) {
      each.add(String.format("%016x on member %d", one.getValue(), one.getKey()));
    }
    return String.format(
        "the first difference lies in entries %d to %d (state hash after entry %d: %s)",
        equalIndex + 1, index, index, String.join(", ", each));
  }
}
