package dev.balsa.kv.watch;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A map from ranges to values that finds all ranges containing a key. It is an AVL tree in which
 * each node stores the maximum range end of its subtree (Cormen et al., Introduction to Algorithms,
 * "Interval trees").
 */
final class IntervalTree<V> {
  private static final class Node<V> {
    final KeyRange range;
    final V value;
    @Nullable Node<V> left;
    @Nullable Node<V> right;
    int height;

    /** Null if any range in the subtree is unbounded. */
    @Nullable Bytes endMax;

    Node(KeyRange range, V value) {
      this.range = range;
      this.value = value;
    }
  }

  private @Nullable Node<V> root;

  @Nullable V get(KeyRange range) {
    Node<V> node = root;
    while (node != null) {
      int order = compare(range, node.range);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /** Adds a range that is not in the tree. */
  void add(KeyRange range, V value) {
    root = with(root, new Node<>(range, value));
  }

  void remove(KeyRange range) {
    root = without(root, range);
  }

  /** Tests the values of the ranges that contain a key, in order, and returns the first match. */
  @Nullable V find(Bytes key, Predicate<V> matches) {
    return find(root, key, matches);
  }

  @Nullable V any() {
    return root == null ? null : root.value;
  }

  int height() {
    return heightOf(root);
  }

  private @Nullable V find(@Nullable Node<V> node, Bytes key, Predicate<V> matches) {
    if (node == null || compareEnds(key, node.endMax) >= 0) {
      return null;
    }
    V found = find(node.left, key, matches);
    if (found != null || node.range.from().compareTo(key) > 0) {
      return found;
    }
    return compareEnds(key, node.range.to()) < 0 && matches.test(node.value)
        ? node.value
        : find(node.right, key, matches);
  }

  private Node<V> with(@Nullable Node<V> node, Node<V> added) {
    if (node == null) {
      return join(null, added, null);
    }
    return compare(added.range, node.range) < 0
        ? balance(with(node.left, added), node, node.right)
        : balance(node.left, node, with(node.right, added));
  }

  private @Nullable Node<V> without(@Nullable Node<V> node, KeyRange range) {
    if (node == null) {
      return null;
    }
    int order = compare(range, node.range);
    if (order != 0) {
      return order < 0
          ? balance(without(node.left, range), node, node.right)
          : balance(node.left, node, without(node.right, range));
    }
    Node<V> successor = node.right;
    if (successor == null) {
      return node.left;
    }
    while (successor.left != null) {
      successor = successor.left;
    }
    return balance(node.left, successor, without(node.right, successor.range));
  }

  /** Joins subtrees whose heights differ by at most two. */
  private Node<V> balance(@Nullable Node<V> left, Node<V> node, @Nullable Node<V> right) {
    if (left != null && left.height > heightOf(right) + 1) {
      Node<V> inner = left.right;
      return inner != null && inner.height > heightOf(left.left)
          ? join(join(left.left, left, inner.left), inner, join(inner.right, node, right))
          : join(left.left, left, join(inner, node, right));
    }
    if (right != null && right.height > heightOf(left) + 1) {
      Node<V> inner = right.left;
      return inner != null && inner.height > heightOf(right.right)
          ? join(join(left, node, inner.left), inner, join(inner.right, right, right.right))
          : join(join(left, node, inner), right, right.right);
    }
    return join(left, node, right);
  }

  private Node<V> join(@Nullable Node<V> left, Node<V> node, @Nullable Node<V> right) {
    node.left = left;
    node.right = right;
    node.height = 1 + Math.max(heightOf(left), heightOf(right));
    node.endMax = laterEnd(laterEnd(node.range.to(), left), right);
    return node;
  }

  private @Nullable Bytes laterEnd(@Nullable Bytes end, @Nullable Node<V> child) {
    return child != null && compareEnds(end, child.endMax) < 0 ? child.endMax : end;
  }

  private int heightOf(@Nullable Node<V> node) {
    return node == null ? 0 : node.height;
  }

  private static int compare(KeyRange one, KeyRange other) {
    int order = one.from().compareTo(other.from());
    return order != 0 ? order : compareEnds(one.to(), other.to());
  }

  private static int compareEnds(@Nullable Bytes one, @Nullable Bytes other) {
    return one == null || other == null
        ? Boolean.compare(one == null, other == null)
        : one.compareTo(other);
  }
}
