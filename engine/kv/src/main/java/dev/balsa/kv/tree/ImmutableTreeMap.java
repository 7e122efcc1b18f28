package dev.balsa.kv.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A persistent sorted map, implemented as an AVL tree. A write takes logarithmic time and returns a
 * new map that shares all but one path with the old one. Immutable and thread-safe.
 *
 * @param <K> the type of keys, which are sorted in natural order
 * @param <V> the type of values
 */
public final class ImmutableTreeMap<K extends Comparable<? super K>, V> {
  private record Node<K, V>(
      K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right, int height) {
    Node<K, V> above(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
      return new Node<>(
          key, value, newLeft, newRight, 1 + Math.max(heightOf(newLeft), heightOf(newRight)));
    }
  }

  private final @Nullable Node<K, V> root;
  private final int size;

  private ImmutableTreeMap(@Nullable Node<K, V> root, int size) {
    this.root = root;
    this.size = size;
  }

  /** Returns an empty map. */
  public static <K extends Comparable<? super K>, V> ImmutableTreeMap<K, V> empty() {
    return new ImmutableTreeMap<>(null, 0);
  }

  /** Returns the number of keys. */
  public int size() {
    return size;
  }

  /** Returns whether this map is empty. */
  public boolean isEmpty() {
    return size == 0;
  }

  /** Returns the value for a key, or null if the key is absent. */
  public @Nullable V get(K key) {
    Node<K, V> node = root;
    while (node != null) {
      int order = key.compareTo(node.key);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /** Returns the value for the lowest key, or null if this map is empty. */
  public @Nullable V first() {
    return root == null ? null : least(root).value;
  }

  /** Returns the lowest key that is at least the given one, or null if there is none. */
  public @Nullable K ceilingKey(K key) {
    K found = null;
    Node<K, V> node = root;
    while (node != null) {
      if (key.compareTo(node.key) <= 0) {
        found = node.key;
        node = node.left;
      } else {
        node = node.right;
      }
    }
    return found;
  }

  /** Returns a map in which the key has the given value. */
  public ImmutableTreeMap<K, V> with(K key, V value) {
    return new ImmutableTreeMap<>(put(root, key, value), get(key) == null ? size + 1 : size);
  }

  /** Returns a map without the key, which may be absent. */
  public ImmutableTreeMap<K, V> without(K key) {
    return get(key) == null ? this : new ImmutableTreeMap<>(remove(root, key), size - 1);
  }

  /** Returns a new list of the keys, in order. */
  public List<K> keys() {
    List<K> keys = new ArrayList<>(size);
    visit(root, node -> keys.add(node.key));
    return keys;
  }

  /** Returns a new list of the values, in key order. */
  public List<V> values() {
    List<V> values = new ArrayList<>(size);
    visit(root, node -> values.add(node.value));
    return values;
  }

  int height() {
    return heightOf(root);
  }

  private void visit(@Nullable Node<K, V> node, Consumer<Node<K, V>> visitor) {
    if (node != null) {
      visit(node.left, visitor);
      visitor.accept(node);
      visit(node.right, visitor);
    }
  }

  private Node<K, V> put(@Nullable Node<K, V> node, K key, V value) {
    if (node == null) {
      return new Node<>(key, value, null, null, 1);
    }
    int order = key.compareTo(node.key);
    if (order == 0) {
      return new Node<>(key, value, node.left, node.right, node.height);
    }
    return order < 0
        ? balanced(node, put(node.left, key, value), node.right)
        : balanced(node, node.left, put(node.right, key, value));
  }

  private @Nullable Node<K, V> remove(@Nullable Node<K, V> node, K key) {
    if (node == null) {
      return null;
    }
    int order = key.compareTo(node.key);
    if (order != 0) {
      return order < 0
          ? balanced(node, remove(node.left, key), node.right)
          : balanced(node, node.left, remove(node.right, key));
    }
    if (node.right == null) {
      return node.left;
    }
    Node<K, V> next = least(node.right);
    return balanced(next, node.left, remove(node.right, next.key));
  }

  private Node<K, V> least(Node<K, V> node) {
    return node.left == null ? node : least(node.left);
  }

  /**
   * Joins two subtrees, whose heights differ by at most 2, with the key of {@code top} between
   * them.
   */
  private Node<K, V> balanced(
      Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (left != null && left.height > heightOf(right) + 1) {
      Node<K, V> inner = left.right;
      return inner != null && inner.height > heightOf(left.left)
          ? inner.above(left.above(left.left, inner.left), top.above(inner.right, right))
          : left.above(left.left, top.above(inner, right));
    }
    if (right != null && right.height > heightOf(left) + 1) {
      Node<K, V> inner = right.left;
      return inner != null && inner.height > heightOf(right.right)
          ? inner.above(top.above(left, inner.left), right.above(inner.right, right.right))
          : right.above(top.above(left, inner), right.right);
    }
    return top.above(left, right);
  }

  private static int heightOf(@Nullable Node<?, ?> node) {
    return node == null ? 0 : node.height;
  }
}
