package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.codec.Codec;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests writes that intervene between the read and the write of one call. A custom codec injects
 * them, because it decodes the read value before anything is written.
 */
@SystemTest
class ConflictsTest {
  @TempDir Path root;
  private EmbeddedMember balsa;

  @BeforeEach
  void start() throws Exception {

    balsa = Clusters.of(1).directory(root.resolve("data")).start(1);
  }

  @AfterEach
  void stop() {
    balsa.close();
  }

  /**
   * Returns a UTF-8 codec that strips spaces, and runs an action when it first decodes the given
   * text.
   */
  private static Codec<String> interrupted(String text, Runnable byOthers) {
    boolean[] done = {false};
    return Codec.of(
        Codec.utf8()::encode,
        (byte[] bytes) -> {
          String value = Codec.utf8().decode(bytes);
          if (value.equals(text) && !done[0]) {
            done[0] = true;
            byOthers.run();
          }
          return value.strip();
        });
  }

  @Test
  void pollLastTakesConcurrentlyAppendedElement() {
    DistributedDeque<String> others = balsa.deque("l", Codec.utf8());
    others.add("first");
    others.add("second");
    DistributedDeque<String> list =
        balsa.deque("l", interrupted("second", () -> others.add("third")));
    assertThat(list.pollLast()).isEqualTo("third");
    assertThat(others.all()).containsExactly("first", "second");
  }

  @Test
  void pollFirstTakesNextElementAfterConflict() {
    DistributedDeque<String> others = balsa.deque("l", Codec.utf8());
    others.add("first");
    others.add("second");
    DistributedDeque<String> list = balsa.deque("l", interrupted("first", others::pollFirst));
    assertThat(list.pollFirst()).isEqualTo("second");
    assertThat(others.all()).isEmpty();
  }

  @Test
  void compareAndSetRetriesWhileValueMatches() {
    DistributedValue<String> others = balsa.value("v", Codec.utf8());
    others.set(" expected");
    DistributedValue<String> value =
        balsa.value("v", interrupted(" expected", () -> others.set("expected ")));
    assertThat(value.compareAndSet("expected", "new")).isTrue();
    assertThat(others.get()).isEqualTo("new");
  }

  @Test
  void compareAndSetFailsWhenValueChanges() {
    DistributedValue<String> others = balsa.value("v", Codec.utf8());
    others.set(" expected");
    DistributedValue<String> value =
        balsa.value("v", interrupted(" expected", () -> others.set("other")));
    assertThat(value.compareAndSet("expected", "new")).isFalse();
    assertThat(others.get()).isEqualTo("other");
  }
}
