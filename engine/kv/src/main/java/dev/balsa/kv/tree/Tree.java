package dev.balsa.kv.tree;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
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

  /**
   * Returns the subrange that contains the last {@code wanted} keys of a range, which must have at
   * least that many.
   */
  public KeyRange lastOf(KeyRange range, int wanted) {
    Bytes to = range.to();
    int end = to == null ? root.size() : root.rank(to);
    return new KeyRange(root.at(end - wanted).key(), to);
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
