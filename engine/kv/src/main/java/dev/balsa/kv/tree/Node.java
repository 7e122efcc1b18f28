package dev.balsa.kv.tree;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A node of a {@link Tree}. It is never modified once it is reachable from a tree. */
abstract sealed class Node permits Leaf, Branch {
  /** The maximum number of pairs in a leaf or children in a branch. */
  static final int WIDTH_MAX = 32;

  /** The minimum width of any node except the root. */
  static final int WIDTH_MIN = WIDTH_MAX / 2;

  /** Returns the number of pairs in a leaf or children in a branch. */
  abstract int width();

  /** Returns the number of pairs in this subtree. */
  abstract int size();

  /** Returns the key of a pair in a leaf, or a separator in a branch. */
  abstract Bytes key(int at);

  abstract @Nullable KeyValue find(Bytes key);

  /** Returns the number of keys in this subtree that are less than {@code key}. */
  abstract int rank(Bytes key);

  /** Returns the pairs from the given zero-based rank to the end of their leaf. */
  abstract List<KeyValue> leafFrom(int rank);

  /**
   * Visits pairs in order until the visitor returns false or the range ends, and returns whether
   * the scan should continue.
   */
  abstract boolean scan(Bytes from, @Nullable Bytes to, Predicate<KeyValue> visitor);

  /** Returns a copy that contains the pair. Its width may exceed {@link #WIDTH_MAX} by one. */
  abstract Node with(KeyValue pair);

  /**
   * Returns a copy without the key, which must exist. Its width may be one below {@link
   * #WIDTH_MIN}.
   */
  abstract Node without(Bytes key);

  /** Merges this node with its right sibling. The result may be wider than {@link #WIDTH_MAX}. */
  abstract Node joined(Bytes separator, Node right);

  abstract Halves halves();

  /** The result of a split. Keys less than the separator are in the left node. */
  record Halves(Node left, Bytes separator, Node right) {}
}
