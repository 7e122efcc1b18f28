package dev.balsa.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DaemonsTest {
  @Test
  void startThatFailsIsRepeatedUntilItSucceeds() {
    List<Integer> started = new CopyOnWriteArrayList<>();
    for (int number = 0; number < 3; number++) {
      int own = number;
      AtomicInteger failures = new AtomicInteger(2);
      Daemons.startOrRetry(() -> {
        if (failures.getAndDecrement() > 0) {
          throw new OutOfMemoryError("unable to create native thread");
        }
        started.add(own);
      });
    }
    Await.until("all threads have started", () -> started.size() >= 3);
    assertThat(started).containsExactly(0, 1, 2);
  }
}
