package dev.balsa.internal.values;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ImmutableTest {
  sealed interface Tree {}

  record Leaf(int number, Instant time) implements Tree {}

  record Branch(Tree left, Optional<Tree> right) implements Tree {}

  record WithList(Optional<List<String>> tags) {}

  record WithArray(Leaf leaf, Instant[] times) {}

  record Generic<T>(T value) {}

  @Test
  void recognizesOnlyWhatNoCallerCanChange() {
    Leaf leaf = new Leaf(1, Instant.EPOCH);
    assertThat(List.of("text", 1L, DayOfWeek.MONDAY, leaf, new Branch(leaf, Optional.empty())))
        .allMatch(Immutable::is);
    assertThat(
            List.of(
                new byte[0],
                new Date(0),
                new ArrayList<>(),
                new WithList(Optional.empty()),
                new WithArray(leaf, new Instant[0]),
                new Generic<>("text")))
        .noneMatch(Immutable::is);
  }
}
