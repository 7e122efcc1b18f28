package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VoteRequestsTest {
  private static final long MILLI = 1_000_000;
  private static final List<Effect> PRE_VOTES =
      List.of(
          new Effect.Send(new Message.PreVote(1, 2, 5, 0, 0)),
          new Effect.Send(new Message.PreVote(1, 3, 5, 0, 0)));

  private final VoteRequests requests = new VoteRequests();

  @Test
  void onlyResponseOrLeaderClearsPendingVote() {
    requests.afterTurn(MILLI, false, List.of(), PRE_VOTES);
    List<Event> received =
        List.of(
            new Event.Received(new Message.PreVoteResponse(2, 1, 4, 5, false, 0, 0)),
            new Event.Received(new Message.PreVote(3, 1, 5, 0, 0)));
    requests.afterTurn(2 * MILLI, false, received, List.of());
    requests.afterTurn(7 * MILLI, false, List.of(), PRE_VOTES);
    assertThat(requests.pendingMillis(10 * MILLI)).isEqualTo(Map.of(2L, 3L, 3L, 9L));

    requests.afterTurn(11 * MILLI, true, List.of(), List.of());
    assertThat(requests.pendingMillis(12 * MILLI)).isEmpty();
  }
}
