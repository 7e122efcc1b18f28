package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.SystemTest;
import java.util.Set;
import org.junit.jupiter.api.Test;

@SystemTest
class CutOffTest {
  private final Members members = new Members(3);

  @Test
  void dropsMessagesDuringPartition() {
    try (Node one = patient(1);
        Node two = patient(2);
        Node three = patient(3)) {
      one.awaitConnected(2);
      one.awaitConnected(3);
      two.awaitConnected(1);
      three.awaitConnected(1);
      one.transport().partitionFrom(Set.of(2L));
      one.send(2, Members.heartbeat(1, 2, 1));
      one.send(3, Members.heartbeat(1, 3, 1));
      three.awaitMessages(1);
      long frames = one.link(2).framesIn();
      two.send(1, Members.heartbeat(2, 1, 1));
      one.await("a frame that is not passed on", node -> node.link(2).framesIn() > frames);
      // A frame is counted before it is dropped. The event loop handles this one after that.
      three.send(1, Members.heartbeat(3, 1, 1));
      one.awaitMessages(1);

      one.transport().partitionFrom(Set.of());
      one.send(2, Members.heartbeat(1, 2, 2));
      two.send(1, Members.heartbeat(2, 1, 2));
      one.awaitMessages(2);
      two.awaitMessages(1);
      assertThat(one.messages())
          .containsExactly(Members.heartbeat(3, 1, 1), Members.heartbeat(2, 1, 2));
      assertThat(two.messages()).containsExactly(Members.heartbeat(1, 2, 2));
    }
  }

  /** Starts a member that sends no pings for a minute, so that frame counts are predictable. */
  private Node patient(long member) {
    return new Node(
            members.settings(member).withLimits(Members.quick(Members.times(60_000, 60_000))))
        .start();
  }
}
