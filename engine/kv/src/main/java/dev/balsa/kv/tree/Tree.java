package dev.balsa.kv.tree;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A persistent ordered map from keys to pairs. A write returns a new tree that shares all but one
 * path with the old one, so a reference to a tree is a consistent snapshot. Immutable and
 * thread-safe.
 */
public final class Tree {
  /*
   * This is a B+tree. Each write copies the path from the root to one leaf, about a kilobyte for a
   * million pairs. Branches store their subtree sizes, so counting a range or finding the n-th pair
   * needs no scan.
   *
   * A node that overflows or underflows is repaired by its parent, which splits it, or merges it
   * with a sibling and splits the result if necessary. The tree grows a level when the root
   * overflows, and loses one when the root has a single child.
   */

  public static final Tree EMPTY = new Tree(Leaf.EMPTY);

  private final Node root;

  private Tree(Node root) {
    this.root = root;
  }

  static Tree of(Node root) {
    return new Tree(root);
  }

  Node root() {
    return root;
  }

  public int size() {
    return root.size();
  }

  public @Nullable KeyValue find(Bytes key) {
    return root.find(key);
  }

  public int count(KeyRange range) {
    if (range.isEmpty()) {
      return 0;
    }
    Bytes to = range.to();
    return (to == null ? root.size() : root.rank(to)) - root.rank(range.from());
  }

  /** Returns the number of keys that are less than a key. */
  public int rank(Bytes key) {
    return root.rank(key);
  }

  /** Returns the pair at a zero-based rank below {@link #size}. */
  public KeyValue at(int rank) {
    return root.leafFrom(rank).getFirst();
  }

  /** Returns the pairs of a range in order. */
  public Iterator<KeyValue> iterator(KeyRange range) {
    return new Iterator<>() {
      private int rank = rank(range.from());
      private final int end = rank + count(range);
      private List<KeyValue> leaf = List.of();
      private int index;

      @Override
      public boolean hasNext() {
        return rank < end;
      }

      @Override
      public KeyValue next() {
        if (rank == end) {
          throw new NoSuchElementException();
        }
        if (index == leaf.size()) {
          leaf = root.leafFrom(rank);
          index = 0;
        }
        rank++;
        return leaf.get(index++);
      }
    };
  }

  /**
   * Visits each key for which two trees do not hold the same object, with its pair in each or null.
   * Takes linear time.
   */
  @SuppressWarnings("ReferenceEquality") // an equal pair that was written again is a difference
  public static void diff(
      Tree one, Tree other, BiConsumer<@Nullable KeyValue, @Nullable KeyValue> visitor) {
    List<KeyValue> left = one.toList();
    List<KeyValue> right = other.toList();
    int l = 0;
    int r = 0;
    while (l < left.size() && r < right.size()) {
      if (left.get(l) == right.get(r)) {
        l++;
        r++;
      } else {
        int order = left.get(l).key().compareTo(right.get(r).key());
        visitor.accept(order <= 0 ? left.get(l++) : null, order >= 0 ? right.get(r++) : null);
      }
    }
    left.subList(l, left.size()).forEach(pair -> visitor.accept(pair, null));
    right.subList(r, right.size()).forEach(pair -> visitor.accept(null, pair));
  }

  /** Returns a new list of all pairs in order. */
  public List<KeyValue> toList() {
    List<KeyValue> pairs = new ArrayList<>(size());
    scan(KeyRange.ALL, pairs::add);
    return pairs;
  }

  /** Visits the pairs of a range in order, until the visitor returns false. */
  public void scan(KeyRange range, Predicate<KeyValue> visitor) {
    root.scan(range.from(), range.to(), visitor);
  }

  public Tree with(KeyValue pair) {
    Node changed = root.with(pair);
    return new Tree(changed.width() > Node.WIDTH_MAX ? Branch.above(changed.halves()) : changed);
  }

  /** Returns a tree without the key, which must exist. */
  public Tree without(Bytes key) {
    Node changed = root.without(key);
    return new Tree(
        changed instanceof Branch branch && branch.width() == 1
            ? branch.children().getFirst()
            : changed);
  }
}
