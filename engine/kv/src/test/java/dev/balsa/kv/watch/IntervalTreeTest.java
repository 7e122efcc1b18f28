package dev.balsa.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class IntervalTreeTest {
  private final IntervalTree<KeyRange> tree = new IntervalTree<>();

  @Test
  void findsSameRangesAsLinearScan() {
    Random random = new Random(1);
    Set<KeyRange> model = new HashSet<>();
    for (int step = 0; step < 5000; step++) {
      int from = random.nextInt(60);
      int length = random.nextInt(6);
      KeyRange range = new KeyRange(key(from), length == 0 ? null : key(from + length));
      assertThat(tree.get(range) != null).isEqualTo(model.contains(range));
      if (model.remove(range)) {
        tree.remove(range);
      } else {
        model.add(range);
        tree.add(range, range);
      }
      Bytes key = key(random.nextInt(70));
      Set<KeyRange> found = new HashSet<>();
      assertThat(tree.find(key, each -> !found.add(each))).isNull();
      assertThat(found)
          .isEqualTo(model.stream().filter(each -> each.contains(key)).collect(Collectors.toSet()));
    }
  }

  @Test
  void staysBalancedUnderOrderedInserts() {
    for (int i = 0; i < 10_000; i++) {
      KeyRange range = new KeyRange(key(i), key(i + 1));
      tree.add(range, range);
    }
    assertThat(tree.height()).isEqualTo(14);
  }

  private static Bytes key(int number) {
    return Bytes.utf8(Integer.toString(100_000 + number));
  }
}
