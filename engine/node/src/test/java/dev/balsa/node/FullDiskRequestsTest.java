package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.Rejection;
import dev.balsa.core.RoleName;
import dev.balsa.node.PeerMessage.ForwardedProposal;
import dev.balsa.node.PeerMessage.ForwardedProposalResponse;
import dev.balsa.node.RecordingTransport.Sent;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.NodeRequest.Proposal;
import dev.balsa.node.driver.OpenRequests;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the errors that clients receive while disks are full. */
class FullDiskRequestsTest {
  private static final long LATER_NANOS = 5_000_000_000L;

  private final RecordingTransport transport = new RecordingTransport();
  private final List<ApplierMessage> toApplier = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private final OpenRequests requests =
      Requests.table(
          NodeSettings.of(1, new Configuration(List.of(1L, 2L, 3L)), 7), transport, toApplier);

  private Proposal propose(String command) {
    Proposal proposal = Requests.proposal(command, LATER_NANOS);
    requests.add(proposal, events);
    return proposal;
  }

  private void assertRejected(Proposal proposal) {
    assertThat(toApplier)
        .singleElement()
        .isInstanceOfSatisfying(
            ApplierMessage.Failed.class,
            ended -> {
              assertThat(ended.requests()).isEqualTo(List.of(proposal));
              assertThat(((NotDone) ended.cause()).reason()).isEqualTo(Reason.NO_SPACE);
            });
    toApplier.clear();
  }

  @Test
  void reportsLeaderWithoutSpace() {
    requests.changed(0, new Effect.LeaderChanged(5, 2));
    Proposal proposal = propose("a");
    requests.dispatch(1, events);
    requests.handleResponse(2, new ForwardedProposalResponse(1, Rejection.NO_SPACE, 0, 0, 2));
    assertRejected(proposal);
  }

  @Test
  void followerWithFullDiskDoesNotForwardWrites() {
    requests.changed(0, new Effect.LeaderChanged(5, 2));
    requests.reserve().handle(new Event.DiskFull(1000));
    requests.reserve().handle(new Event.Persisted(1));
    Proposal rejected = propose("a");
    requests.dispatch(1, events);
    assertRejected(rejected);
    assertThat(transport.taken()).isEmpty();
    requests.reserve().handle(new Event.DiskHasRoom());
    Proposal passedOn = propose("b");
    requests.dispatch(2, events);
    assertThat(transport.taken())
        .containsExactly(new Sent(2, new ForwardedProposal(1, List.of(Bytes.utf8("b")))));
    assertThat(passedOn).isNotDone();
  }

  @Test
  void leaderWithFullDiskPassesWritesToCore() {
    requests.changed(0, new Effect.RoleChanged(RoleName.LEADER, 5));
    requests.reserve().handle(new Event.DiskFull(0));
    Proposal asked = propose("a");
    requests.dispatch(1, events);
    assertThat(asked).isNotDone();
    assertThat(events).containsExactly(new Event.Propose(1, List.of(Bytes.utf8("a"))));
    assertThat(toApplier).isEmpty();
  }
}
