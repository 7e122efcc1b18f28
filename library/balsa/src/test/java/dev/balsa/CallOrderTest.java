package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that asynchronous writes from one thread take effect in call order. */
@SystemTest
class CallOrderTest {
  private static final int CALLS = 20;

  @TempDir Path root;

  private interface Disturbance {
    void happen() throws Exception;
  }

  /** Starts a series of writes, injects a disturbance halfway, and checks their order. */
  private static void writeInOrder(EmbeddedMember writer, String name, Disturbance among)
      throws Exception {
    DistributedDeque<Integer> list = writer.deque(name, Integer.class);
    DistributedValue<Integer> value = writer.value(name, Integer.class);
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      writes.add(list.addLastAsync(i));
      writes.add(value.setAsync(i));
      if (i == CALLS / 2) {
        among.happen();
      }
    }
    Await.result(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
    assertThat(list.all()).isEqualTo(IntStream.range(0, CALLS).boxed().toList());
    assertThat(value.get()).isEqualTo(CALLS - 1);
  }

  @Test
  void keepsOrderDuringLeadershipTransfer() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root)) {
      for (int round = 0; round < 10; round++) {
        int leader = members.leader();
        for (EmbeddedMember writer : members.all()) {
          writeInOrder(
              writer,
              "moves-" + round + "-" + writer.self().id(),
              () -> {
                var begun = members.get(leader).raftNode().transferLeadership(leader % 3 + 1);
                assertThat(begun).isNotNull();
              });
        }
      }
    }
  }
}
