package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Others come between the read and the write of one call. The codec forces that: it is asked what
 * the read has found before anything is written.
 */
@SystemTest
class ConflictsTest {
  @TempDir Path root;
  private Balsa balsa;

  @BeforeEach
  void start() throws Exception {

    balsa = Clusters.of(1).directory(root.resolve("data")).start(1);
  }

  @AfterEach
  void stop() {
    balsa.close();
  }

  /**
   * UTF-8 without the spaces around it; when a certain text is read for the first time, something
   * else happens before the reader goes on.
   */
  private static Codec<String> interrupted(String text, Runnable byOthers) {
    boolean[] done = {false};
    return Codec.of(
        Codec.utf8()::encode,
        (Bytes bytes) -> {
          String value = Codec.utf8().decode(bytes);
          if (value.equals(text) && !done[0]) {
            done[0] = true;
            byOthers.run();
          }
          return value.strip();
        });
  }

  @Test
  void removeLastTakesWhatWasAppendedMeanwhile() {
    ReplicatedList<String> others = balsa.list("l", Codec.utf8());
    others.add("first");
    others.add("second");
    ReplicatedList<String> list = balsa.list("l", interrupted("second", () -> others.add("third")));
    assertThat(list.removeLast()).isEqualTo("third");
    assertThat(others.all()).containsExactly("first", "second");
  }

  @Test
  void removeFirstTakesTheNextOneIfItsOwnWasTaken() {
    ReplicatedList<String> others = balsa.list("l", Codec.utf8());
    others.add("first");
    others.add("second");
    ReplicatedList<String> list = balsa.list("l", interrupted("first", others::removeFirst));
    assertThat(list.removeFirst()).isEqualTo("second");
    assertThat(others.all()).isEmpty();
  }

  @Test
  void compareAndSetTriesAgainWhileTheExpectedValueIsThere() {
    Replicated<String> others = balsa.value("v", Codec.utf8());
    others.set(" expected");
    Replicated<String> value =
        balsa.value("v", interrupted(" expected", () -> others.set("expected ")));
    assertThat(value.compareAndSet("expected", "new")).isTrue();
    assertThat(others.get()).isEqualTo("new");
  }

  @Test
  void compareAndSetGivesUpWhenTheExpectedValueIsGone() {
    Replicated<String> others = balsa.value("v", Codec.utf8());
    others.set(" expected");
    Replicated<String> value =
        balsa.value("v", interrupted(" expected", () -> others.set("other")));
    assertThat(value.compareAndSet("expected", "new")).isFalse();
    assertThat(others.get()).isEqualTo("other");
  }
}
