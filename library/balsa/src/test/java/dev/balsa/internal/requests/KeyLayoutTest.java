package dev.balsa.internal.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class KeyLayoutTest {
  private static final List<Function<String, Bytes>> SINGLE_KEYS =
      List.of(KeyLayout::value, KeyLayout::counter, KeyLayout::ids);
  private static final List<Function<String, Bytes>> PREFIXES =
      List.of(KeyLayout::map, KeyLayout::deque, KeyLayout::set, KeyLayout::queue);

  @Test
  void structuresNeverShareKeys() {
    List<KeyRange> ranges = new ArrayList<>();
    for (String name :
        List.of("a", "a/", "a/b", "a:", "a:1", "a%2Fb", "a%3A", "/set/a", "/", "set", "é@\0😀")) {
      SINGLE_KEYS.forEach(kind -> ranges.add(RangeRequest.of(kind.apply(name)).keys()));
      PREFIXES.forEach(kind -> ranges.add(RangeRequest.prefix(kind.apply(name)).keys()));
    }
    for (KeyRange one : ranges) {
      assertThat(ranges).filteredOn(other -> other.contains(one.from())).containsExactly(one);
    }
  }

  @Test
  void simpleNamesGiveReadableKeys() {
    assertThat(SINGLE_KEYS)
        .map(kind -> kind.apply("x").utf8())
        .containsExactly("x", "/counter/x", "/ids/x");
    assertThat(PREFIXES)
        .map(kind -> kind.apply("x").utf8())
        .containsExactly("x/", "x:", "/set/x/", "/queue/x/");
    assertThat(KeyLayout.lock("order:4/2").utf8()).isEqualTo("/lock/order:4%2F2/");
    assertThat(KeyLayout.lock("/jobs/a").utf8()).isEqualTo("/lock/%2Fjobs%2Fa/");
    assertThat(KeyLayout.etcdRecipe("/jobs/a").utf8()).isEqualTo("/jobs/a/");
    assertThat(KeyLayout.inNamespace("a/b", KeyLayout.lock("x")).utf8())
        .isEqualTo("/namespace/a%2Fb//lock/x/");
  }

  @Test
  void rejectsMalformedNames() {
    for (String name : List.of("", "\ud800", "/\udc00", "x".repeat(1001))) {
      assertThatIllegalArgumentException().isThrownBy(() -> KeyLayout.map(name));
      assertThatIllegalArgumentException().isThrownBy(() -> KeyLayout.lock(name));
    }
  }
}
