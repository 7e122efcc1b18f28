package dev.balsa.internal.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
        .isEqualTo("/namespace/a%2Fb/lock/x/");
    assertThat(KeyLayout.inNamespace("a", KeyLayout.map("lock")).utf8())
        .isEqualTo("/namespace/a/data/lock/");
  }

  /** The kinds are found by reflection, so that a new one is checked too. */
  @Test
  @FaultsTest
  void noKeyOfDrawnNamesAndNamespacesHasTwoOwnersOrAnEmptySegment() throws Exception {
    List<Method> kinds =
        Stream.of(KeyLayout.class.getMethods())
            .filter(method -> method.getReturnType() == Bytes.class)
            .filter(method -> List.of(method.getParameterTypes()).equals(List.of(String.class)))
            .filter(method -> !method.getName().equals("etcdRecipe"))
            .toList();
    List<String> words = new ArrayList<>(List.of("namespace", "data", "lease", "machine", "1"));
    for (Method kind : kinds) {
      words.add(((Bytes) kind.invoke(null, "x")).utf8().replaceAll("^/|/.*", ""));
    }
    var random = new SplittableRandom(Seeds.FIRST);
    Set<String> names = new TreeSet<>(words);
    while (names.size() < 100) {
      names.add(draw(random, words));
    }
    List<@Nullable String> namespaces = new ArrayList<>(names);
    namespaces.add(null);
    List<String> keys = new ArrayList<>();
    for (String namespace : namespaces) {
      keys.add(KeyLayout.inNamespace(namespace, KeyLayout.leases(1)).utf8());
      keys.add(KeyLayout.inNamespace(namespace, Bytes.utf8("/machine/")).utf8());
      for (Method kind : kinds) {
        for (String name : names) {
          keys.add(KeyLayout.inNamespace(namespace, (Bytes) kind.invoke(null, name)).utf8());
        }
      }
    }

    keys.sort(null);
    for (int i = 1; i < keys.size(); i++) {
      String previous = keys.get(i - 1);
      String key = keys.get(i);
      // The name of a counter, for example, may end with a colon; that of a value may not.
      boolean isPrefix = previous.matches(".*/|(/namespace/[^/]+/data/)?[^/]+:");
      assertThat(isPrefix ? key.startsWith(previous) : key.equals(previous))
          .as("%s contains %s", previous, key)
          .isFalse();
      assertThat(key).doesNotContain("//");
    }
  }

  private static String draw(SplittableRandom random, List<String> words) {
    List<String> separators = List.of("/", "/", ":", "%", "%2F", "%3A");
    StringBuilder name = new StringBuilder();
    for (int parts = random.nextInt(1, 5); parts > 0; parts--) {
      List<String> choices = random.nextBoolean() ? words : separators;
      name.append(choices.get(random.nextInt(choices.size())));
    }
    return name.toString();
  }

  @Test
  void rejectsMalformedNames() {
    for (String name : List.of("", "\ud800", "/\udc00", "x".repeat(1001))) {
      assertThatIllegalArgumentException().isThrownBy(() -> KeyLayout.map(name));
      assertThatIllegalArgumentException().isThrownBy(() -> KeyLayout.lock(name));
    }
  }
}
