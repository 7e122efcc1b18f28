package dev.balsa.kv.tree;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An internal node. All of its children have the same height. */
final class Branch extends Node {
  /**
   * Keys less than {@code separators[i]} are in children 0 to i; the others are in later children.
   * Each is a copy of a key in the tree, because the quota would not count a deleted key.
   */
  private final Bytes[] separators;

  private final long[] heads;
  private final Node[] children;
  private final int size;

  private Branch(Bytes[] separators, Node[] children) {
    this(
        separators,
        Heads.of(separators.length, at -> separators[at]),
        children,
        Arrays.stream(children).mapToInt(Node::size).sum());
  }

  private Branch(Bytes[] separators, long[] heads, Node[] children, int size) {
    this.separators = separators;
    this.heads = heads;
    this.children = children;
    this.size = size;
  }

  static Branch above(Halves halves) {
    return new Branch(new Bytes[] {halves.separator()}, new Node[] {halves.left(), halves.right()});
  }

  static Branch of(List<Bytes> separators, List<Node> children) {
    return new Branch(separators.toArray(new Bytes[0]), children.toArray(new Node[0]));
  }

  List<Node> children() {
    return List.of(children);
  }

  List<Bytes> separators() {
    return List.of(separators);
  }

  @Override
  int width() {
    return children.length;
  }

  @Override
  int size() {
    return size;
  }

  @Override
  Bytes key(int at) {
    return separators[at];
  }

  @Override
  @Nullable KeyValue find(Bytes key) {
    return children[childOf(key)].find(key);
  }

  @Override
  int rank(Bytes key) {
    int child = childOf(key);
    int before = 0;
    for (int i = 0; i < child; i++) {
      before += children[i].size();
    }
    return before + children[child].rank(key);
  }

  @Override
  List<KeyValue> leafFrom(int rank) {
    int left = rank;
    int child = 0;
    while (left >= children[child].size()) {
      left -= children[child].size();
      child++;
    }
    return children[child].leafFrom(left);
  }

  @Override
  boolean scan(Bytes from, @Nullable Bytes to, Predicate<KeyValue> visitor) {
    for (int i = childOf(from); i < children.length; i++) {
      if (!children[i].scan(from, to, visitor)) {
        return false;
      }
    }
    return true;
  }

  @Override
  Node with(KeyValue pair) {
    int at = childOf(pair.key());
    return replaced(at, children[at].with(pair));
  }

  @Override
  Node without(Bytes key) {
    int at = childOf(key);
    Node child = children[at].without(key);
    if (at == 0 || !separators[at - 1].equals(key)) {
      return replaced(at, child);
    }
    Bytes[] keys = separators.clone();
    keys[at - 1] = child.leafFrom(0).getFirst().copyOfKey();
    return new Branch(keys, Heads.of(keys.length, i -> keys[i]), children, size)
        .replaced(at, child);
  }

  @Override
  Node joined(Bytes separator, Node right) {
    Branch other = (Branch) right;
    List<Bytes> keys = new ArrayList<>(Arrays.asList(separators));
    keys.add(separator);
    keys.addAll(Arrays.asList(other.separators));
    List<Node> nodes = new ArrayList<>(Arrays.asList(children));
    nodes.addAll(Arrays.asList(other.children));
    return of(keys, nodes);
  }

  @Override
  Halves halves() {
    int middle = children.length / 2;
    return new Halves(
        new Branch(Arrays.copyOf(separators, middle - 1), Arrays.copyOf(children, middle)),
        separators[middle - 1],
        new Branch(
            Arrays.copyOfRange(separators, middle, separators.length),
            Arrays.copyOfRange(children, middle, children.length)));
  }

  /** Returns a copy with one child replaced, and split or merged if its width is out of range. */
  private Branch replaced(int at, Node child) {
    // Summing over the children would cause a cache miss for each one.
    int newSize = size - children[at].size() + child.size();
    if (child.width() >= WIDTH_MIN && child.width() <= WIDTH_MAX) {
      Node[] nodes = children.clone();
      nodes[at] = child;
      return new Branch(separators, heads, nodes, newSize);
    }
    List<Bytes> keys = new ArrayList<>(Arrays.asList(separators));
    List<Node> nodes = new ArrayList<>(Arrays.asList(children));
    nodes.set(at, child);
    int wide = at;
    if (child.width() < WIDTH_MIN) {
      wide = at == 0 ? 0 : at - 1;
      Node right = nodes.remove(wide + 1);
      nodes.set(wide, nodes.get(wide).joined(keys.remove(wide), right));
    }
    if (nodes.get(wide).width() > WIDTH_MAX) {
      Halves halves = nodes.get(wide).halves();
      nodes.set(wide, halves.left());
      keys.add(wide, halves.separator());
      nodes.add(wide + 1, halves.right());
    }
    long[] moreHeads = child.width() > WIDTH_MAX ? Heads.with(heads, at, keys.get(at)) : null;
    return new Branch(
        keys.toArray(new Bytes[0]),
        moreHeads != null ? moreHeads : Heads.of(keys.size(), keys::get),
        nodes.toArray(new Node[0]),
        newSize);
  }

  private int childOf(Bytes key) {
    int at = Heads.search(heads, this, key);
    return at >= 0 ? at + 1 : ~at;
  }
}
