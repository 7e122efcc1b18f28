package dev.balsa.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.threads.RealThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventLoopTest {
  private final EventLoop loop = new EventLoop(RealThreads.INSTANCE);

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void aBusyLoopReleasesTheCallerAndStillRunsDelayedTasks() {
    CompletableFuture<Boolean> stop = new CompletableFuture<>();
    loop.execute(
        new Runnable() {
          @Override
          public void run() {
            if (!stop.isDone()) {
              loop.execute(this);
            }
          }
        });

    loop.backOff(0, () -> stop.complete(true));

    assertThat(stop.join()).isTrue();
  }

  @Test
  void tasksOfConcurrentThreadsRunOneAtATimeAndInOrder() {
    List<Integer> ran = new ArrayList<>();
    IntStream.range(0, 4)
        .mapToObj(thread ->
            CompletableFuture.runAsync(
                () ->
                    IntStream.range(0, 10_000)
                        .forEach(i -> loop.execute(() -> ran.add(4 * i + thread))),
                task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    CompletableFuture<List<Integer>> all = new CompletableFuture<>();
    loop.execute(() -> all.complete(ran));

    assertThat(all.join()).hasSize(40_000);
    assertThat(ran.stream().collect(Collectors.groupingBy(task -> task % 4)).values())
        .allSatisfy(ofThread -> assertThat(ofThread).isSorted());
  }
}
