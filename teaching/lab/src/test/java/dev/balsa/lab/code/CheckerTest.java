package dev.balsa.lab.code;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.SystemTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checker in its own JVM. */
@SystemTest
final class CheckerTest {
  @Test
  void theSameCodeGivesTheSameReplayWithWhatItPrinted() throws Exception {
    String source =
        Solutions.source("heartbeats", "DEBUG = false", "DEBUG = true", "&& order >= 0", "");
    List<StageResult> results = check(source);
    assertThat(results)
        .extracting(StageResult::title)
        .containsExactly("", "Leader Completeness (§5.4)");
    assertThat(results.getFirst().replay())
        .contains(
            "\"passed\":true", "\"kind\":\"printed\",\"node\":1,\"text\":\"one leads term 1\"");
    assertThat(results.getLast().cause()).contains("less up-to-date");
    assertThat(check(source)).isEqualTo(results);
  }

  @Test
  void codeThatFillsTheHeapGetsItsLine() throws Exception {
    String source =
        Solutions.source("batches", "role = Role.CANDIDATE;", "long[] all = new long[1 << 30];");
    assertThat(check(source))
        .singleElement()
        .extracting(StageResult::detail)
        .isEqualTo("Node 1 ran out of memory. At MyRaft.java:14.");
  }

  @Test
  void aLoopWithinTheJdkGetsItsLine() throws Exception {
    String source =
        Solutions.source(
            "batches",
            "role = Role.CANDIDATE;",
            "java.util.stream.LongStream.range(0, Long.MAX_VALUE).sum();");
    assertThat(check("\uFEFF" + source).getLast().detail())
        .endsWith("CPU time. At MyRaft.java:14.");
  }

  private static List<StageResult> check(String source) throws Exception {
    return Checker.find().check(source, Stage.HARD_CASES, result -> {});
  }
}
