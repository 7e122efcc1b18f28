package dev.balsa.kv.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImmutableTreeMapTest {
  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1})
  void actsAsATreeMapAndStaysBalancedWhileKeysDrift(int drift) {
    Random random = new Random(drift);
    ImmutableTreeMap<Integer, Integer> map = ImmutableTreeMap.empty();
    TreeMap<Integer, Integer> model = new TreeMap<>();
    for (int step = 0; step < 2000; step++) {
      int key = drift * step + random.nextInt(200);
      boolean puts = random.nextInt(3) > 0;
      ImmutableTreeMap<Integer, Integer> next = puts ? map.with(key, step) : map.without(key);
      assertThat(map.values()).isEqualTo(List.copyOf(model.values()));
      assertThat(map.get(key)).isEqualTo(puts ? model.put(key, step) : model.remove(key));
      map = next;
      assertThat(map.size()).isEqualTo(model.size());
      assertThat((double) map.height()).isLessThan(1.45 * Math.log(map.size() + 2) / Math.log(2));
    }
    assertThat(map.keys()).containsExactlyElementsOf(model.keySet());
  }
}
