package dev.balsa.kv.tree;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A node that holds pairs in key order. */
final class Leaf extends Node {
  static final Leaf EMPTY = new Leaf(new KeyValue[0]);

  private final KeyValue[] pairs;

  private final long[] heads;

  private Leaf(KeyValue[] pairs) {
    this(pairs, Heads.of(pairs.length, at -> pairs[at].key()));
  }

  private Leaf(KeyValue[] pairs, long[] heads) {
    this.pairs = pairs;
    this.heads = heads;
  }

  /** Wraps the array without copying it. */
  static Leaf of(KeyValue[] pairs) {
    return new Leaf(pairs);
  }

  @Override
  int width() {
    return pairs.length;
  }

  @Override
  int size() {
    return pairs.length;
  }

  @Override
  Bytes key(int at) {
    return pairs[at].key();
  }

  @Override
  @Nullable KeyValue find(Bytes key) {
    int at = Heads.search(heads, this, key);
    return at >= 0 ? pairs[at] : null;
  }

  @Override
  int rank(Bytes key) {
    int at = Heads.search(heads, this, key);
    return at >= 0 ? at : ~at;
  }

  @Override
  List<KeyValue> leafFrom(int rank) {
    return Arrays.asList(pairs).subList(rank, pairs.length);
  }

  @Override
  boolean scan(Bytes from, @Nullable Bytes to, Predicate<KeyValue> visitor) {
    int end = to == null ? pairs.length : rank(to);
    for (int i = rank(from); i < end; i++) {
      if (!visitor.test(pairs[i])) {
        return false;
      }
    }
    return end == pairs.length;
  }

  @Override
  Node with(KeyValue pair) {
    int found = Heads.search(heads, this, pair.key());
    if (found >= 0) {
      KeyValue[] copy = pairs.clone();
      copy[found] = pair;
      return new Leaf(copy, heads);
    }
    int at = ~found;
    KeyValue[] copy = Arrays.copyOf(pairs, pairs.length + 1);
    System.arraycopy(pairs, at, copy, at + 1, pairs.length - at);
    copy[at] = pair;
    long[] moreHeads = Heads.with(heads, at, pair.key());
    return moreHeads == null ? new Leaf(copy) : new Leaf(copy, moreHeads);
  }

  @Override
  Node without(Bytes key) {
    int at = rank(key);
    KeyValue[] copy = Arrays.copyOf(pairs, pairs.length - 1);
    System.arraycopy(pairs, at + 1, copy, at, pairs.length - at - 1);
    return new Leaf(copy, Heads.without(heads, at));
  }

  @Override
  Node joined(Bytes separator, Node right) {
    KeyValue[] others = ((Leaf) right).pairs;
    KeyValue[] copy = Arrays.copyOf(pairs, pairs.length + others.length);
    System.arraycopy(others, 0, copy, pairs.length, others.length);
    return new Leaf(copy);
  }

  @Override
  Halves halves() {
    int middle = pairs.length / 2;
    return new Halves(
        new Leaf(Arrays.copyOf(pairs, middle)),
        pairs[middle].copyOfKey(),
        new Leaf(Arrays.copyOfRange(pairs, middle, pairs.length)));
  }
}
