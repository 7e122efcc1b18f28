package dev.balsa.server.cluster;

import dev.balsa.core.RoleName;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.MemberAttributesRequest;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.StoreAccess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Executes membership changes on the leader, one at a time. Thread-safe. */
final class LeaderChanges {
  /** How long to wait for the previous change, and for a new member to catch up. */
  private static final long WAIT_MILLIS = 1_000;

  /** How long to wait for a promotion that has started. It continues afterward. */
  private static final long PROMOTION_MILLIS = 5_000;

  private static final long POLL_MILLIS = 5;

  private final ServedMember member;
  private final RaftNode node;
  private final StoreAccess store;
  private final int learnersMax;
  private final ReentrantLock lock = new ReentrantLock();

  LeaderChanges(ServedMember member, StoreAccess store, int learnersMax) {
    this.member = member;
    this.node = member.node();
    this.store = store;
    this.learnersMax = learnersMax;
  }

  /**
   * Makes a change under etcd's rules, and blocks until etcd would respond.
   *
   * @throws ExecutionException if its outcome is unknown
   */
  ChangeOutcome apply(ClusterChange change) throws InterruptedException, ExecutionException {
    if (!lock.tryLock(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
      return new ChangeOutcome.Retry();
    }
    try {
      CompletableFuture<MembershipView> done;
      try {
        ChangeOutcome obstacle = checkPreconditions(change);
        if (obstacle != null) {
          return obstacle;
        }
        done = commit(change);
      } finally {
        lock.unlock();
      }
      return new ChangeOutcome.Done(done.get().configuration());
    } catch (ExecutionException failed) {
      if (!(failed.getCause() instanceof NotDone notDone)) {
        throw failed;
      }
      return switch (notDone.reason()) {
        case NOT_LEADER, NO_LEADER, LOST, STOPPED -> new ChangeOutcome.Retry();
        default -> new ChangeOutcome.Rejected(error(notDone));
      };
    }
  }

  private static ApiError error(NotDone notDone) {
    return switch (notDone.risk()) {
      case SINGLE_COPY -> ClusterChange.NOT_ENOUGH_STARTED;
      case QUORUM_LOSS -> ClusterChange.UNHEALTHY;
      case null -> ApiError.of(notDone);
    };
  }

  private @Nullable ChangeOutcome checkPreconditions(ClusterChange change)
      throws InterruptedException, ExecutionException {
    // A new leader accepts changes only after it has committed an entry, which a read waits for.
    node.read(() -> true).get();
    NodeStatus status = node.status();
    MembershipView members = status.members();
    if (status.role() != RoleName.LEADER
        || !members.isCommitted()
        || members.configuration().isJoint()) {
      return new ChangeOutcome.Retry();
    }
    ApiError error =
        change.check(
            members.configuration(), member.store().view().members().values(), learnersMax);
    if (error != null) {
      return new ChangeOutcome.Rejected(error);
    }
    boolean changesVoters =
        change.kind() == ClusterChange.Kind.PROMOTE
            || (change.kind() == ClusterChange.Kind.REMOVE
                && members.configuration().votes(change.id()));
    if (changesVoters && members.configuration().isStaging()) {
      // The change would have to wait for the added voters, which may never start.
      return await(() -> !node.status().members().configuration().isStaging(), WAIT_MILLIS)
          ? new ChangeOutcome.Retry()
          : new ChangeOutcome.Rejected(ClusterChange.NOT_ENOUGH_STARTED);
    }
    if (change.kind() == ClusterChange.Kind.PROMOTE
        && !await(() -> hasCaughtUp(change.id(), status.commitIndex()), WAIT_MILLIS)) {
      return new ChangeOutcome.Rejected(ClusterChange.LEARNER_NOT_READY);
    }
    if (change.kind() == ClusterChange.Kind.REMOVE && change.id() == status.member()) {
      // A leader that removed itself would stop before it could respond. Nothing has been proposed
      // yet, so the removal can be retried whatever the outcome of the transfer.
      return node.transferLeadership().handle((_, _) -> new ChangeOutcome.Retry()).get();
    }
    return null;
  }

  private boolean hasCaughtUp(long learner, long index) {
    NodeStatus status = node.status();
    return status.millisSinceResponse(learner) < WAIT_MILLIS
        && status.followers().stream()
            .anyMatch(each -> each.member() == learner && each.matchIndex() >= index);
  }

  /** Blocks for as long as a change depends only on the current voters. */
  private CompletableFuture<MembershipView> commit(ClusterChange change)
      throws InterruptedException, ExecutionException {
    long id = change.id();
    if (change.adds()) {
      // Store the URLs before the member can start, so that they cannot overwrite the name it
      // publishes.
      storeUrls(change).get();
    }
    CompletableFuture<MembershipView> done = start(change);
    if (change.kind() == ClusterChange.Kind.PROMOTE) {
      // If the learner dies now, the next change may be its removal.
      await(() -> done.isDone() || isCommittedFutureVoter(id), Long.MAX_VALUE);
      return done.copy().orTimeout(PROMOTION_MILLIS, TimeUnit.MILLISECONDS);
    }
    // Clients start a new voter only after the response, so do not wait until it becomes a voter.
    await(() -> done.isDone() || (change.adds() && isCommittedMember(id)), Long.MAX_VALUE);
    return done.isDone() ? done : CompletableFuture.completedFuture(node.status().members());
  }

  /** Starts a change. The future completes once the members and their stored URLs have changed. */
  CompletableFuture<MembershipView> start(ClusterChange change) {
    CompletableFuture<MembershipView> done = node.changeMembers(change::applyTo);
    if (change.adds() || change.kind() == ClusterChange.Kind.PROMOTE) {
      return done;
    }
    return done.thenCompose(after -> updateAttributes(change, after));
  }

  private CompletableFuture<MembershipView> updateAttributes(
      ClusterChange change, MembershipView after) {
    // If one of these proposals is lost, the next removal repeats it.
    member.store().view().members().keys().stream()
        .filter(each -> !after.configuration().isMember(each))
        .forEach(gone ->
            store.propose(
                new MemberAttributesRequest(new MemberAttributes(gone, "", List.of(), List.of()))));
    if (change.kind() != ClusterChange.Kind.UPDATE) {
      return CompletableFuture.completedFuture(after);
    }
    return storeUrls(change)
        .handle((stored, failure) -> {
          if (failure != null) {
            // The member has moved, so the failure must not be reported as a rejection.
            throw new RequestException.Unknown(failure.toString());
          }
          return after;
        });
  }

  private boolean isCommittedFutureVoter(long id) {
    MembershipView members = node.status().members();
    return members.isCommitted() && members.configuration().targetVoters().contains(id);
  }

  private boolean isCommittedMember(long id) {
    MembershipView members = node.status().members();
    return members.isCommitted() && members.configuration().isMember(id);
  }

  private CompletableFuture<?> storeUrls(ClusterChange change) {
    MemberAttributes old = member.store().view().members().get(change.id());
    return store.propose(
        new MemberAttributesRequest(
            new MemberAttributes(
                change.id(),
                old == null ? "" : old.name(),
                change.urls().stream().map(MemberUrl::toString).toList(),
                old == null ? List.of() : old.clientUrls())));
  }

  private static boolean await(BooleanSupplier condition, long millis) throws InterruptedException {
    for (long waited = 0; !condition.getAsBoolean(); waited += POLL_MILLIS) {
      if (waited >= millis) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }
}
