package dev.balsa.internal.threads;

import static dev.balsa.interleavings.Interleavings.explore;
import static dev.balsa.interleavings.Schedule.concurrently;
import static java.util.concurrent.Executors.callable;

import dev.balsa.interleavings.Interleavings;
import dev.balsa.interleavings.Schedule;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@FaultsTest
@ExtendWith(Interleavings.class)
@CampaignPart("threads")
class CompletionInterleavingsTest {
  @Test
  void aBlockedTaskDelaysNoOther() {
    explore(
        () -> {
          Executor executor = new CompletionExecutor("worker", 2);
          List<String> started = new ArrayList<>();
          Runnable task =
              () -> {
                started.add("task");
                Schedule.await(() -> started.size() == 2);
              };
          concurrently(
              callable(() -> executor.execute(task)), callable(() -> executor.execute(task)));
          return started;
        },
        "[task, task]");
  }
}
