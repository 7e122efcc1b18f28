package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose state machines give three different results. */
@SystemTest
class DivergedTest {
  /** Depends on a local setting, and returns its state from a query. */
  static class Offset implements Machine<Long, Long, List<Long>> {
    final List<Long> commands = new ArrayList<>();
    private final long offset;

    Offset(long offset) {
      this.offset = offset;
    }

    @Override
    public Long apply(Long command) {
      commands.add(command);
      return command + offset;
    }

    @Override
    public List<Long> save() {
      return commands;
    }

    @Override
    public void load(List<Long> saved) {
      commands.addAll(saved);
    }
  }

  @TempDir Path directory;
  private final String[] addresses =
      Ports.reserve(3).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);

  private BalsaMember start(int id, long offset) {
    return Balsa.builder()
        .members(addresses)
        .id(id)
        .directory(directory.resolve("m" + id))
        .electionTimeout(Duration.ofMillis(200))
        .requestTimeout(Await.LONG_TIMEOUT)
        .machine(() -> new Offset(offset))
        .start();
  }

  private static boolean reportsDivergence(BalsaMember member) {
    return member.status().problems().toString().contains("states have diverged");
  }

  @Test
  void areUnhealthyUntilTheirStatesAgreeAgain() throws Exception {
    try (BalsaMember one = start(1, 0)) {
      try (BalsaMember two = start(2, 2);
          BalsaMember three = start(3, 3)) {
        LocalMachine<Offset, Long, Long> machine = one.machine(Offset.class);
        List<Long> before = machine.read(state -> state.commands);
        Await.result(
            CompletableFuture.allOf(
                IntStream.range(0, 1100)
                    .mapToObj(i -> machine.applyAsync(1L))
                    .toArray(CompletableFuture<?>[]::new)));
        assertThat(before).isEmpty();
        Await.until(
            "all members report the divergence",
            () -> List.of(one, two, three).stream().allMatch(DivergedTest::reportsDivergence));
      }
      try (BalsaMember corrected = start(2, 0)) {
        Await.until(
            "both are healthy", () -> one.status().isHealthy() && corrected.status().isHealthy());
      }
    }
  }
}
