package dev.balsa.node.driver;

import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.RoleName;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.ChangeRequest.Kind;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse.Outcome;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Obstacle;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader whether a {@link ChangeRequest} can start now, and starts it. It never
 * waits for an obstacle to pass, but tells the {@link ChangeForwarder} to try again. Thread-safe.
 * See docs/design/membership.md#reaching-the-leader.
 */
final class ChangeAdmission {
  private final RaftNode node;
  private final RequestIntake requests;

  ChangeAdmission(RaftNode node, RequestIntake requests) {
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
      return requests.raiseLevel(request.levelMax(), true);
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
    return node.changeMembers(members -> apply(request, members));
  }

  /** Runs on the consensus thread, so no other change can intervene. */
  private MembershipTarget apply(ForwardedChange request, MembershipTarget members) {
    NodeStatus status = node.status();
    NotDone obstacle = obstacle(request, status);
    if (obstacle != null) {
      throw obstacle;
    }
    Configuration now = status.members().configuration();
    if (removesLastNewVoter(request.change(), now)) {
      // A voter that the new one was to replace must stay. A pending demotion proceeds.
      List<Long> voters = now.voters().stream().filter(id -> !now.learners().contains(id)).toList();
      return new MembershipTarget(voters, now.learners(), List.of());
    }
    return request.change().applyTo(members);
  }

  /** A member that rejoins is not new: it shares its number with a voter, and both are removed. */
  private static boolean removesLastNewVoter(ChangeRequest change, Configuration now) {
    return change.kind() == Kind.REMOVE
        && now.next().stream().anyMatch(change::removes)
        && now.next().stream().allMatch(id -> now.votes(id) || change.removes(id))
        && now.voters().stream().noneMatch(change::removes);
  }

  private @Nullable NotDone obstacle(ForwardedChange request, NodeStatus status) {
    if (status.members().index() > request.knownIndex()) {
      return new NotDone(
          NotDone.Reason.LOST, "this member has not yet received the latest membership change");
    }
    if (request.caughtUpIndex() == 0) {
      return null;
    }
    ChangeRequest change = request.change();
    Configuration now = status.members().configuration();
    boolean promotes = change.kind() == Kind.PROMOTE;
    if (now.isStaging()
        && (promotes || (change.kind() == Kind.REMOVE && now.votes(change.member())))) {
      return new NotDone(Obstacle.VOTER_NOT_STARTED, "an added voter has not caught up yet");
    }
    if (promotes && !hasCaughtUp(change.member(), request.caughtUpIndex(), status)) {
      return new NotDone(Obstacle.LEARNER_BEHIND, "the learner has not caught up yet");
    }
    return null;
  }

  private boolean hasCaughtUp(long learner, long index, NodeStatus status) {
    return status.millisSinceResponse(learner) < node.settings().consensus().electionTimeoutMillis()
        && status.followers().stream()
            .anyMatch(each -> each.member() == learner && each.matchIndex() >= index);
  }

  private static ForwardedChangeResponse response(long id, @Nullable Throwable thrown) {
    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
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
