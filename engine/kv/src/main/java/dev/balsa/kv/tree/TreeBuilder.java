package dev.balsa.kv.tree;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.kv.requests.KeyValue;
import java.util.ArrayList;
import java.util.List;

/** Bulk-loads a {@link Tree} from pairs in key order, without copying a path for each pair. */
public final class TreeBuilder {
  /*
   * The tree is built bottom-up. The number of pairs is known in advance, so they are distributed
   * evenly and no node underflows. Nodes are filled to three quarters, because a full tree would
   * split on nearly every subsequent write.
   */

  /** The target width of new nodes, between the minimum and the maximum. */
  private static final int WIDTH_TARGET = Node.WIDTH_MAX / 4 * 3;

  private final int size;
  private final List<Node> leaves = new ArrayList<>();
  private final List<Bytes> firstKeys = new ArrayList<>();
  private KeyValue[] pairs;
  private int filled;

  public TreeBuilder(int size) {
    this.size = size;
    this.pairs = nextLeaf();
  }

  /** Adds the next pair. Its key must be greater than the previous one. */
  public void add(KeyValue pair) {
    pairs[filled++] = pair;
    if (filled == pairs.length) {
      leaves.add(Leaf.of(pairs));
      firstKeys.add(pairs[0].copyOfKey());
      pairs = nextLeaf();
      filled = 0;
    }
  }

  /** Returns the tree. All pairs must have been added. */
  public Tree build() {
    Check.that(leaves.size() == groups(size), "not all pairs have been added");
    List<Node> nodes = leaves;
    List<Bytes> firsts = firstKeys;
    while (nodes.size() > 1) {
      List<Node> parents = new ArrayList<>();
      List<Bytes> parentFirsts = new ArrayList<>();
      int groups = groups(nodes.size());
      for (int i = 0; i < groups; i++) {
        int from = start(i, nodes.size());
        int to = start(i + 1, nodes.size());
        parents.add(Branch.of(firsts.subList(from + 1, to), nodes.subList(from, to)));
        parentFirsts.add(firsts.get(from));
      }
      nodes = parents;
      firsts = parentFirsts;
    }
    return nodes.isEmpty() ? Tree.EMPTY : Tree.of(nodes.getFirst());
  }

  private KeyValue[] nextLeaf() {
    int at = leaves.size();
    return new KeyValue[at == groups(size) ? 0 : start(at + 1, size) - start(at, size)];
  }

  private static int groups(int things) {
    return Math.max(Math.ceilDiv(things, Node.WIDTH_MAX), things / WIDTH_TARGET);
  }

  private static int start(int group, int things) {
    return (int) ((long) things * group / groups(things));
  }
}
