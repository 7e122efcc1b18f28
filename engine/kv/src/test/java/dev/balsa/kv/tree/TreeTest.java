package dev.balsa.kv.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

public class TreeTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @FaultsTest
  void randomInsertsAndDeletesPreserveInvariants(long seed) {
    Random random = new Random(seed);
    Tree tree = Tree.EMPTY;
    TreeMap<Bytes, KeyValue> model = new TreeMap<>();
    int tallest = 0;
    for (int step = 0; step < 12_000; step++) {
      // Alternate between growing and shrinking, so that the tree fills and empties several times.
      boolean growing = step / 3_000 % 2 == 0;
      Bytes key = key(random.nextInt(4_000));
      if (random.nextInt(10) < (growing ? 9 : 1)) {
        KeyValue pair = pair(key, step);
        tree = tree.with(pair);
        model.put(key, pair);
      } else if (!model.isEmpty()) {
        Bytes there = model.ceilingKey(key);
        Bytes gone = there == null ? model.lastKey() : there;
        tree = tree.without(gone);
        model.remove(gone);
      }
      if (step % 16 == 0) {
        tallest = Math.max(tallest, checkShape(tree));
        check(tree, model, random);
      }
    }
    assertThat(tallest).isGreaterThanOrEqualTo(3);
    assertThat(contents(tree)).containsExactlyElementsOf(model.values());
  }

  @Test
  @FaultsTest
  void orderedInsertsAndDeletesPreserveInvariants() {
    Tree tree = Tree.EMPTY;
    for (int i = 0; i < 2_500; i++) {
      tree = tree.with(pair(key(i), i));
      checkShape(tree);
      assertThat(tree.size()).isEqualTo(i + 1);
    }
    for (int i = 0; i < 2_500; i++) {
      tree = tree.without(key(i % 2 == 0 ? i / 2 : 2_499 - i / 2));
      checkShape(tree);
      assertThat(tree.size()).isEqualTo(2_499 - i);
    }
  }

  /** Heads pad keys with zeros, use unsigned comparison, and truncate long prefixes. */
  @ParameterizedTest
  @ValueSource(ints = {0, 5, 8, 125, 200})
  void keysWithCommonPrefixesAndTrailingZerosKeepTheirOrder(int prefixBytes) {
    Random random = new Random(prefixBytes);
    Tree tree = Tree.EMPTY;
    TreeMap<Bytes, KeyValue> model = new TreeMap<>();
    for (int step = 0; step < 4000; step++) {
      byte[] bytes = new byte[Math.max(1, prefixBytes + random.nextInt(-3, 20))];
      for (int i = prefixBytes; i < bytes.length; i++) {
        bytes[i] = (byte) (random.nextInt(3) == 0 ? random.nextInt(-1, 2) : 0);
      }
      Bytes key = Bytes.wrap(bytes);
      assertThat(tree.find(key)).isEqualTo(model.get(key));
      assertThat(tree.count(new KeyRange(key, null))).isEqualTo(model.tailMap(key).size());
      if (model.remove(key) != null) {
        tree = tree.without(key);
      } else {
        model.put(key, pair(key, step));
        tree = tree.with(pair(key, step));
      }
    }
    checkShape(tree);
  }

  @Test
  void oldTreesAreUnchanged() {
    List<Tree> trees = new ArrayList<>();
    Tree tree = Tree.EMPTY;
    for (int i = 0; i < 300; i++) {
      trees.add(tree);
      tree = tree.with(pair(key(i * 7 % 300), i));
    }
    for (int i = 0; i < 300; i++) {
      tree = tree.without(key(i));
    }
    assertThat(tree.size()).isZero();
    for (int i = 0; i < 300; i++) {
      assertThat(trees.get(i).size()).isEqualTo(i);
      assertThat(contents(trees.get(i))).hasSize(i);
      checkShape(trees.get(i));
    }
  }

  private static void check(Tree tree, NavigableMap<Bytes, KeyValue> model, Random random) {
    Bytes from = key(random.nextInt(4_000));
    Bytes to = random.nextInt(5) == 0 ? null : key(random.nextInt(4_000));
    KeyRange range = new KeyRange(from, to);
    List<KeyValue> expected =
        range.isEmpty()
            ? List.of()
            : List.copyOf((to == null ? model.tailMap(from) : model.subMap(from, to)).values());
    assertThat(tree.count(range)).isEqualTo(expected.size());
    List<KeyValue> scanned = new ArrayList<>();
    tree.scan(range, scanned::add);
    assertThat(scanned).isEqualTo(expected);
    assertThat(tree.find(from)).isEqualTo(model.get(from));
    if (!expected.isEmpty()) {
      int wanted = 1 + random.nextInt(expected.size());
      assertThat(tree.at(tree.rank(from) + wanted - 1)).isEqualTo(expected.get(wanted - 1));
      List<KeyValue> first = new ArrayList<>();
      tree.scan(
          range,
          pair -> {
            first.add(pair);
            return first.size() < wanted;
          });
      assertThat(first).isEqualTo(expected.subList(0, wanted));
    }
  }

  /** Checks the invariants of the whole tree and returns its height. */
  public static int checkShape(Tree tree) {
    if (tree.root() instanceof Branch branch) {
      assertThat(branch.width()).isGreaterThanOrEqualTo(2);
    }
    return checkShape(tree.root(), true, null, null);
  }

  private static int checkShape(Node node, boolean isRoot, Bytes from, Bytes to) {
    assertThat(node.width()).isLessThanOrEqualTo(Node.WIDTH_MAX);
    if (!isRoot) {
      assertThat(node.width()).isGreaterThanOrEqualTo(Node.WIDTH_MIN);
    }
    if (!(node instanceof Branch branch)) {
      Bytes before = null;
      for (int i = 0; i < node.size(); i++) {
        Bytes key = node.leafFrom(i).getFirst().key();
        assertThat(before == null || before.compareTo(key) < 0).isTrue();
        assertThat(from == null || from.compareTo(key) <= 0).isTrue();
        assertThat(to == null || key.compareTo(to) < 0).isTrue();
        before = key;
      }
      return 1;
    }
    int size = 0;
    int height = 0;
    for (int i = 0; i < branch.width(); i++) {
      Node child = branch.children().get(i);
      int below =
          checkShape(
              child,
              false,
              i == 0 ? from : branch.separators().get(i - 1),
              i == branch.width() - 1 ? to : branch.separators().get(i));
      assertThat(height == 0 || height == below).isTrue();
      height = below;
      size += child.size();
    }
    assertThat(branch.size()).isEqualTo(size);
    return height + 1;
  }

  static List<KeyValue> contents(Tree tree) {
    List<KeyValue> all = new ArrayList<>();
    tree.scan(new KeyRange(Bytes.EMPTY, null), all::add);
    return all;
  }

  static Bytes key(int number) {
    return Bytes.utf8(String.format("%05d", number));
  }

  static KeyValue pair(Bytes key, long revision) {
    return new KeyValue(key, Bytes.EMPTY, revision, revision, 1, 0);
  }
}
