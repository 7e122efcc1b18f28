package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.node.Build;
import dev.balsa.node.MembershipView;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.agents.NodeRequest.MemberChange;
import dev.balsa.node.agents.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests changes in a cluster where members 1 and 2 vote and member 3 has been added. */
class OpenChangesTest {
  private static final List<Long> VOTERS = List.of(1L, 2L);
  private static final Configuration STAGED =
      new Configuration(VOTERS, List.of(), List.of(), List.of(1L, 2L, 3L), List.of());
  private static final Configuration LEARNER =
      new Configuration(VOTERS, List.of(), List.of(3L), List.of(), List.of());

  private final RecordingTransport transport = new RecordingTransport();

  private @Nullable Throwable rejection(Configuration now, UnaryOperator<MembershipTarget> change) {
    OpenChanges changes =
        new OpenChanges(
            1, Build.current(), new MembershipView(now, 5, true), transport, new ArrayList<>());
    MemberChange request = new MemberChange(change, Long.MAX_VALUE, new Quota(1));
    return catchThrowable(() -> changes.prepare(request, true, 1));
  }

  @Test
  void rejectsRemovalThatLeavesSingleCopy() {
    assertThat(rejection(LEARNER, now -> now.without(2))).isNull();
    transport.unreachable.add(3L);
    assertThat(rejection(LEARNER, now -> now.without(2))).hasMessageContaining("single copy");
  }

  @Test
  void otherChangesAreAllowed() {
    transport.unreachable.add(3L);
    assertThat(rejection(STAGED, now -> now.without(2))).as("it waits for member 3").isNull();
    assertThat(rejection(STAGED, now -> now.without(3))).isNull();
    assertThat(rejection(STAGED, now -> now.replacing(2, 4, "d:1"))).isNull();
    assertThat(rejection(LEARNER, now -> now.without(2).without(3))).isNull();
    assertThat(rejection(new Configuration(VOTERS), now -> now.without(2))).isNull();
  }
}
