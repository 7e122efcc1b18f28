package dev.balsa.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.threads.RealThreads;
import java.util.concurrent.CompletableFuture;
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
}
