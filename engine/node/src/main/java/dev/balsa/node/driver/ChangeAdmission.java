package dev.balsa.node.driver;

import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.RoleName;
import dev.balsa.log.Completions;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.ChangeRequest.Kind;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse.Outcome;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Obstacle;
import dev.balsa.node.Transport;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader whether a {@link ChangeRequest} can start now under the {@link
 * ChangeRules}, and starts it. It never waits for an obstacle to pass, but tells the {@link
 * ChangeForwarder} to try again. Thread-safe. See docs/design/membership.md#reaching-the-leader.
 */
final class ChangeAdmission {
  private final RaftNode node;
  private final RequestIntake requests;
  private final Transport transport;

  ChangeAdmission(RaftNode node, RequestIntake requests, Transport transport) {
    this.transport = transport;
    this.node = node;
    this.requests = requests;
  }

  /** Returns the response, once the change has failed or is complete. */
  CompletableFuture<ForwardedChangeResponse> execute(ForwardedChange request) {
    return start(request).handle((result, failure) -> response(request.id(), failure));
  }

  private CompletableFuture<?> start(ForwardedChange request) {
    ChangeRequest change = request.change();
    if (change.kind() == Kind.UPGRADE) {
      return requests.raiseLevel(request.levelMax());
    }
    NodeStatus status = node.status();
    boolean leads = status.role() == RoleName.LEADER && status.phase() == NodeStatus.Phase.RUNNING;
    Configuration now = status.members().configuration();
    if (change.kind() == Kind.TRANSFER_LEADERSHIP) {
      long to =
          now.members().stream()
              .filter(id -> MemberId.isSameNumber(id, change.member()))
              .findFirst()
              .orElse(change.member());
      return leads && to == status.member()
          ? CompletableFuture.completedFuture(true)
          : node.transferLeadership(to);
    }
    NotDone obstacle = leads ? obstacle(request, status) : null;
    if (obstacle != null) {
      return CompletableFuture.failedFuture(obstacle);
    }
    if (leads && change.removes(status.member()) && now.voters().size() > 1) {
      // The others would have no leader for an election timeout after this one had left.
      return node.transferLeadership()
          .handle((leader, failure) -> {
            throw failure == null
                ? new NotDone(NotDone.Reason.NOT_LEADER, "the leader has changed")
                : new NotDone(
                    Obstacle.NO_SUCCESSOR,
                    "the leader cannot transfer its leadership before it leaves: "
                        + failure.getMessage());
          });
    }
    return node.changeMembers(members -> apply(request));
  }

  /** Runs on the consensus thread, so no other change can intervene. */
  private MembershipTarget apply(ForwardedChange request) {
    NodeStatus status = node.status();
    NotDone obstacle = obstacle(request, status);
    if (obstacle != null) {
      throw obstacle;
    }
    return new ChangeRules(status.members().configuration(), transport).apply(request.change());
  }

  private @Nullable NotDone obstacle(ForwardedChange request, NodeStatus status) {
    if (status.members().index() > request.knownIndex()) {
      return new NotDone(
          NotDone.Reason.LOST, "this member has not yet received the latest membership change");
    }
    ChangeRequest change = request.change();
    boolean mayWait = request.mayWait();
    NotDone obstacle =
        new ChangeRules(status.members().configuration(), transport).obstacle(change, mayWait);
    boolean needsProgress = obstacle == null && !mayWait && change.kind() == Kind.PROMOTE;
    return needsProgress && !hasCaughtUp(change.member(), request.caughtUpIndex(), status)
        ? new NotDone(Obstacle.LEARNER_BEHIND, "the learner has not caught up yet")
        : obstacle;
  }

  private boolean hasCaughtUp(long learner, long index, NodeStatus status) {
    return status.millisSinceResponse(learner) < node.settings().consensus().electionTimeoutMillis()
        && status.followers().stream()
            .anyMatch(each -> each.member() == learner && each.matchIndex() >= index);
  }

  private static ForwardedChangeResponse response(long id, @Nullable Throwable thrown) {
    Throwable failure = thrown == null ? null : Completions.cause(thrown);
    Obstacle obstacle = failure instanceof NotDone notDone ? notDone.obstacle() : null;
    Outcome outcome =
        switch (failure) {
          case null -> Outcome.DONE;
          case NotDone notDone ->
              switch (notDone.reason()) {
                case NOT_LEADER, NO_LEADER, LOST, OVERLOADED, STOPPED -> Outcome.RETRY;
                default ->
                    obstacle != null && obstacle.mayPass() ? Outcome.RETRY : Outcome.REJECTED;
              };
          default -> Outcome.UNKNOWN;
        };
    return new ForwardedChangeResponse(
        id, outcome, obstacle, failure == null ? "" : String.valueOf(failure.getMessage()));
  }
}
