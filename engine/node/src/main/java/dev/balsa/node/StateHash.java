package dev.balsa.node;

import java.util.List;

/**
 * A hash of all commands up to an index and of their results.
 *
 * @param index a multiple of an interval that is the same on all members
 * @param hash the hash, which is equal on all members with the same state
 */
public record StateHash(long index, long hash) {
  /**
   * Returns whether two lists, each in ascending index order, have equal hashes at every index that
   * they share.
   */
  public static boolean agree(List<StateHash> one, List<StateHash> other) {
    int i = 0;
    int j = 0;
    while (i < one.size() && j < other.size()) {
      StateHash a = one.get(i);
      StateHash b = other.get(j);
      if (a.index() == b.index() && a.hash() != b.hash()) {
        return false;
      }
      i += a.index() <= b.index() ? 1 : 0;
      j += b.index() <= a.index() ? 1 : 0;
    }
    return true;
  }
}
