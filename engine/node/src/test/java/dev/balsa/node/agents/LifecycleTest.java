package dev.balsa.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LifecycleTest {
  private final List<Throwable> failures = new ArrayList<>();
  private final Lifecycle lifecycle =
      new Lifecycle(
          1,
          Observers.of(event -> {
            if (event instanceof NodeEvent.Failed(Throwable cause)) {
              failures.add(cause);
            }
          }));

  @Test
  void reportsOnlyFirstFailure() {
    Throwable first = new UncheckedIOException("first", new IOException("disk"));
    lifecycle.fail(first);
    lifecycle.fail(new IllegalStateException("second"));
    lifecycle.stop();
    assertThat(lifecycle.isRunning()).isFalse();
    assertThat(lifecycle.phase()).isEqualTo(NodeStatus.Phase.FAILED);
    assertThat(lifecycle.failure()).isSameAs(first);
    assertThat(failures).containsExactly(first);
    assertThat(lifecycle.reason()).isEqualTo("member 1 failed: " + first);
  }

  @Test
  void ignoresFailureAfterNormalStop() {
    lifecycle.stop();
    lifecycle.fail(new IllegalStateException("while stopping"));
    assertThat(lifecycle.phase()).isEqualTo(NodeStatus.Phase.STOPPED);
    assertThat(lifecycle.failure()).isNull();
    assertThat(failures).isEmpty();
    assertThat(lifecycle.reason()).isEqualTo("member 1 was stopped");
  }
}
