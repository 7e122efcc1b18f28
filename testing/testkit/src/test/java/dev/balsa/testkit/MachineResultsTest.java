package dev.balsa.testkit;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Machine;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that no state machine result stops a member. */
class MachineResultsTest {
  /** Counts commands; subclasses compute the result. */
  abstract static class Counting {
    long applied;

    public Long save() {
      return applied;
    }

    public void load(Long saved) {
      applied = saved;
    }
  }

  /** JSON has no infinity, so the result for 0 cannot be encoded. */
  static final class Reciprocal extends Counting implements Machine<Long, @Nullable Double, Long> {
    @Override
    public @Nullable Double apply(Long number) {
      applied++;
      return number < 0 ? null : 1.0 / number;
    }
  }

  static final class Silent extends Counting implements Machine<Long, @Nullable Void, Long> {
    @Override
    public @Nullable Void apply(Long number) {
      applied++;
      return null;
    }
  }

  static final class Positive extends Counting implements Machine<Long, Optional<Long>, Long> {
    @Override
    public Optional<Long> apply(Long number) {
      applied++;
      return Optional.of(number).filter(each -> each > 0);
    }
  }

  static final class Echo extends Counting implements Machine<String, @Nullable Bytes, Long> {
    @Override
    public @Nullable Bytes apply(String text) {
      applied++;
      return text.equals("-") ? null : Bytes.utf8(text);
    }
  }

  @Test
  void allowsNullResultAndUnencodableResultFailsOnlyCaller() {
    try (TestCluster cluster = new TestCluster(3, 1, program -> program.machine(Reciprocal::new))) {
      var machine = cluster.member(1).machine(Reciprocal.class);
      assertThat(machine.apply(-1L)).isNull();
      assertThatThrownBy(() -> machine.apply(0L))
          .isInstanceOf(CodecException.class)
          .hasMessageContaining("Reciprocal applied the command");
      assertThat(machine.apply(2L)).isEqualTo(0.5);
      for (int member = 1; member <= 3; member++) {
        cluster.kill(member);
        cluster.start(member);
      }
      cluster.advance(ofSeconds(5));
      for (int member = 1; member <= 3; member++) {
        var restarted = cluster.member(member).machine(Reciprocal.class);
        assertThat(restarted.read(Reciprocal::save)).isEqualTo(3);
        assertThat(restarted.<@Nullable Long>read(state -> null)).isNull();
      }
    }
  }

  @Test
  void voidAndOptionalAreResultTypes() {
    try (TestCluster cluster =
        new TestCluster(1, 1, program -> program.machine(Silent::new).machine(Positive::new))) {
      assertThat(cluster.member(1).machine(Silent.class).apply(1L)).isNull();
      assertThat(cluster.member(1).machine(Positive.class).apply(1L)).contains(1L);
      assertThat(cluster.member(1).machine(Positive.class).apply(0L)).isEmpty();
    }
  }

  @Test
  void emptyBytesAreDistinctFromNull() {
    try (TestCluster cluster = new TestCluster(1, 1, program -> program.machine(Echo::new))) {
      var machine = cluster.member(1).machine(Echo.class);
      assertThat(machine.apply("-")).isNull();
      assertThat(machine.apply("")).isEqualTo(Bytes.EMPTY);
      assertThat(machine.apply("null")).isEqualTo(Bytes.utf8("null"));
    }
  }

  @SeedTest(seeds = 1)
  void seedRunAcceptsNullAndReportsUnencodableResult(SeedRun run) {
    run.machine(Reciprocal::new).clients(1, random -> -1L).run();
    assertThatThrownBy(run.machine(Reciprocal::new).clients(1, random -> 0L)::run)
        .hasMessageContaining("its result cannot be encoded");
  }
}
