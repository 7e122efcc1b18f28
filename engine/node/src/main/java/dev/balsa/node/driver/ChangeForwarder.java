package dev.balsa.node.driver;

import dev.balsa.core.Configuration;
import dev.balsa.core.HardState;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.RoleName;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse.Outcome;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.Transport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forwards single-member changes and leadership transfers to the leader, and executes them there.
 * Members are identified by number, so a request also applies to a member that has rejoined with a
 * new data directory. Thread-safe.
 */
public final class ChangeForwarder {
  private record Pending(long leader, CompletableFuture<ForwardedChangeResponse> response) {}

  private final RaftNode node;
  private final RequestIntake requests;
  private final Transport transport;
  private final LongSupplier ids;
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();

  ChangeForwarder(RaftNode node, RequestIntake requests, Transport transport, LongSupplier ids) {
    this.requests = requests;
    this.node = node;
    this.transport = transport;
    this.ids = ids;
  }

  /**
   * Sends a request to the current leader, at most once.
   *
   * @param address the member's address, or an empty string if the request does not add it
   * @return a future that completes on an internal thread. Messages can be lost, so the caller must
   *     limit its wait and then cancel the future
   */
  public CompletableFuture<ForwardedChangeResponse> submit(
      ForwardedChange.Kind kind, long member, String address) {
    NodeStatus status = node.status();
    long knownIndex = Math.max(status.commitIndex(), status.members().index());
    var request = new ForwardedChange(ids.getAsLong(), kind, member, address, knownIndex, 0);
    long leader = status.leader();
    if (status.role() == RoleName.LEADER || status.phase() != NodeStatus.Phase.RUNNING) {
      return execute(request);
    }
    if (leader == HardState.NONE || !transport.isConnected(leader)) {
      return CompletableFuture.completedFuture(
          new ForwardedChangeResponse(request.id(), Outcome.RETRY, "no leader is reachable"));
    }
    CompletableFuture<ForwardedChangeResponse> response = new CompletableFuture<>();
    pending.put(request.id(), new Pending(leader, response));
    var unused = response.whenComplete((result, failure) -> pending.remove(request.id()));
    transport.send(leader, request);
    return response;
  }

  void received(long from, ForwardedChange request) {
    var unused = execute(request).thenAccept(response -> transport.send(from, response));
  }

  /** Returns false if the response is not for a pending request of this class. */
  boolean received(long from, ForwardedChangeResponse response) {
    Pending request = pending.get(response.id());
    if (request != null && request.leader() == from) {
      request.response().complete(response);
    }
    return request != null;
  }

  void disconnected(long member) {
    pending.forEach((id, request) -> {
      if (request.leader() == member) {
        String text = "the connection to the leader was lost before it responded";
        request.response().complete(new ForwardedChangeResponse(id, Outcome.UNKNOWN, text));
      }
    });
  }

  private CompletableFuture<ForwardedChangeResponse> execute(ForwardedChange request) {
    return start(request).handle((result, failure) -> response(request.id(), failure));
  }

  private CompletableFuture<?> start(ForwardedChange request) {
    if (request.kind() == ForwardedChange.Kind.UPGRADE) {
      return requests.raiseLevel(request.levelMax(), true);
    }
    NodeStatus status = node.status();
    boolean isSelf =
        status.role() == RoleName.LEADER
            && status.phase() == NodeStatus.Phase.RUNNING
            && MemberId.isSameNumber(request.member(), status.member());
    Configuration now = status.members().configuration();
    if (request.kind() == ForwardedChange.Kind.TRANSFER_LEADERSHIP) {
      return isSelf
          ? CompletableFuture.completedFuture(true)
          : node.transferLeadership(id(now.members().stream(), request.member()));
    }
    if (request.kind() == ForwardedChange.Kind.REMOVE && isSelf && now.voters().size() > 1) {
      // A leader that removed itself would stop before it could respond.
      return node.transferLeadership()
          .handle((leader, failure) -> {
            throw new NotDone(
                NotDone.Reason.NOT_LEADER, "the leader must transfer leadership before it leaves");
          });
    }
    // A new leader accepts changes only after it has committed an entry, which a read waits for.
    return node.read(() -> true)
        .handle((read, failure) -> true)
        .thenCompose(ready -> changeUnlessOutdated(request));
  }

  private CompletableFuture<MembershipView> changeUnlessOutdated(ForwardedChange request) {
    if (node.status().members().index() > request.knownIndex()) {
      throw new NotDone(
          NotDone.Reason.LOST,
          "this member has not yet received the latest membership change; it is safe to retry");
    }
    return node.changeMembers(members -> apply(request, members));
  }

  private static MembershipTarget apply(ForwardedChange request, MembershipTarget now) {
    long id = id(Stream.of(now.voters(), now.learners()).flatMap(List::stream), request.member());
    return switch (request.kind()) {
      case ADD_VOTER -> now.withVoter(id, request.address());
      case ADD_LEARNER -> now.withLearner(id, request.address());
      case REMOVE -> now.without(id);
      case TRANSFER_LEADERSHIP, UPGRADE -> throw new AssertionError(request);
    };
  }

  /** Returns the ID of the member with the given number, or the number if there is none. */
  private static long id(Stream<Long> members, long number) {
    return members.filter(id -> MemberId.isSameNumber(id, number)).findFirst().orElse(number);
  }

  private static ForwardedChangeResponse response(long id, @Nullable Throwable thrown) {
    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    Outcome outcome =
        switch (failure) {
          case null -> Outcome.DONE;
          case NotDone notDone ->
              switch (notDone.reason()) {
                case NOT_LEADER, NO_LEADER, LOST, OVERLOADED, STOPPED -> Outcome.RETRY;
                default -> Outcome.REJECTED;
              };
          default -> Outcome.UNKNOWN;
        };
    return new ForwardedChangeResponse(
        id, outcome, failure == null ? "" : String.valueOf(failure.getMessage()));
  }
}
