package dev.balsa.node.driver;

import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.ChangeRequest.Kind;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.Transport;
import dev.balsa.node.agents.NodeRequest;
import dev.balsa.node.agents.RequestErrors;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Takes the {@linkplain ChangeRequest requests} of this member's clients to the {@link
 * ChangeAdmission} of the current leader, and follows each until it is complete. Confined to the
 * consensus loop. See docs/design/membership.md#reaching-the-leader.
 */
final class ChangeForwarder {
  /*
   * This member's own configuration shows whether a change has been made, so a request survives the
   * loss of a response or of the leader. A request can be repeated safely, because each attempt names
   * the configuration that it was meant for, and at most one of them can find that one unchanged.
   *
   * Futures are completed here rather than by the applier, which stops when this member is removed.
   */

  /** How many election timeouts to try until a leader starts a change: enough for split votes. */
  private static final int START_TIMEOUTS = 5;

  private static final long MILLI = 1_000_000;
  private static final String CHECK = "; check the result in the member list";

  private final NodeSettings settings;
  private final Transport transport;
  private final LongSupplier ids;
  private final BiConsumer<Long, ForwardedChange> sender;
  private final List<Open> all = new ArrayList<>();

  private static final class Open {
    final NodeRequest.Change request;

    /** The attempts that may have started the change. */
    final Set<Long> unresolved = new HashSet<>();

    /** The leader whose response to the last attempt is awaited, or NONE. */
    long sentTo = HardState.NONE;

    long sentTerm;
    long lastId;
    long knownIndex;

    /** The commit index at the first attempt, which a learner must reach to count as caught up. */
    long firstCommitIndex;

    /** Whether the configuration of the last attempt lacked the change. */
    boolean wasMissing;

    /** Whether a committed configuration has included the change. */
    boolean hasStarted;

    /** Whether a leader has reported that the change is complete. */
    boolean isConfirmed;

    /** When to stop waiting for an obstacle to pass. */
    long patienceNanos = Long.MAX_VALUE;

    long retryNanos = Long.MIN_VALUE;
    long giveUpNanos;
    NotDone obstacle = new NotDone(NotDone.Reason.NO_LEADER, "no leader is reachable");

    Open(NodeRequest.Change request, long giveUpNanos) {
      this.request = request;
      this.giveUpNanos = giveUpNanos;
    }

    boolean mayHaveStarted() {
      return hasStarted || !unresolved.isEmpty();
    }

    boolean needsAttempt() {
      return !hasStarted && !isConfirmed && sentTo == HardState.NONE;
    }

    /** Returns the exception for a request that ends because of the last obstacle. */
    RequestException failure() {
      return mayHaveStarted() ? new Unknown(obstacle.getMessage() + CHECK) : obstacle;
    }
  }

  /**
   * Creates a forwarder.
   *
   * @param sender sends a request to a leader, which may be this member
   */
  ChangeForwarder(
      NodeSettings settings,
      Transport transport,
      LongSupplier ids,
      BiConsumer<Long, ForwardedChange> sender) {
    this.settings = settings;
    this.transport = transport;
    this.ids = ids;
    this.sender = sender;
  }

  void add(long nowNanos, NodeRequest.Change request) {
    all.add(new Open(request, nowNanos + startNanos()));
  }

  private long startNanos() {
    return Math.max(
        settings.limits().timeouts().requestTimeoutMillis() * MILLI,
        START_TIMEOUTS * electionNanos());
  }

  private long electionNanos() {
    return settings.consensus().electionTimeoutMillis() * MILLI;
  }

  /** Completes the requests whose outcome is known, and sends those that are due. */
  void afterTurn(long nowNanos, CoreStatus status) {
    for (int i = 0; i < all.size(); i++) {
      Open open = all.get(i);
      if (!open.request.isDone()) {
        advance(nowNanos, open, status, MembershipView.of(status));
      }
    }
    all.removeIf(open -> {
      // Another thread may cancel at any moment, and canceling does not return the quota.
      boolean isDone = open.request.isDone();
      if (isDone) {
        open.request.fail(new Unknown("the request was canceled"));
      }
      return isDone;
    });
  }

  private void advance(long nowNanos, Open open, CoreStatus status, MembershipView members) {
    if (members.configuration().isNone()) {
      open.request.fail(RequestErrors.notAdded(settings.member()));
      return;
    }
    if (open.wasMissing && open.mayHaveStarted() && members.isCommitted()) {
      follow(open, members);
    }
    if (open.sentTo != HardState.NONE && open.sentTerm != status.term()) {
      lostLeader(nowNanos, open, "the leader changed before it responded");
    }
    if (nowNanos >= open.request.deadlineNanos()
        || (open.needsAttempt() && nowNanos >= open.giveUpNanos)) {
      expire(open, members);
    } else if (open.needsAttempt() && nowNanos >= open.retryNanos && !open.request.isDone()) {
      open.retryNanos = nowNanos + settings.limits().timeouts().retryMillis() * MILLI;
      send(open, status, members);
    }
  }

  /** Reads the progress of a change from a committed configuration. */
  private static void follow(Open open, MembershipView members) {
    ChangeRequest change = open.request.change();
    boolean isPlanned = change.isPlannedIn(members.configuration());
    boolean endsAtStart =
        change.kind() == Kind.ADD_VOTER && !open.request.options().waitsForNewVoters();
    boolean wasUndone = open.isConfirmed && !isPlanned && members.index() > open.knownIndex;
    if (change.isCompleteIn(members.configuration()) || (isPlanned && endsAtStart) || wasUndone) {
      open.request.succeed(members);
    } else if (open.hasStarted && !isPlanned && open.sentTo == HardState.NONE) {
      // This member may have skipped a configuration that had the change. Only a leader knows.
      String reason = "superseded by another membership change";
      open.request.fail(
          open.unresolved.isEmpty() ? RequestErrors.rejected(reason) : new Unknown(reason + CHECK));
    }
    open.hasStarted |= isPlanned;
  }

  private void send(Open open, CoreStatus status, MembershipView members) {
    long leader = status.role() == RoleName.LEADER ? settings.member() : status.leader();
    if (leader == HardState.NONE
        || (leader != settings.member() && !transport.isConnected(leader))) {
      open.obstacle = new NotDone(NotDone.Reason.NO_LEADER, "no leader is reachable");
      return;
    }
    ChangeRequest change = open.request.change();
    if (change.kind() != Kind.TRANSFER_LEADERSHIP
        && (!members.isCommitted() || members.configuration().isJoint())) {
      open.obstacle =
          RequestErrors.changeInProgress(
              change.kind() == Kind.UPGRADE ? NotDone.Reason.REJECTED : NotDone.Reason.OVERLOADED);
      return;
    }
    if (open.mayHaveStarted() && members.index() > open.knownIndex) {
      // An earlier attempt may have made the change, and a later change may have undone it.
      open.request.fail(open.failure());
      return;
    }
    try {
      open.request.options().precondition().accept(members.configuration());
    } catch (RuntimeException notAllowed) {
      open.request.fail(open.mayHaveStarted() ? open.failure() : notAllowed);
      return;
    }
    if (open.firstCommitIndex == 0) {
      open.firstCommitIndex = Math.max(1, status.commitIndex());
    }
    open.wasMissing = !change.isPlannedIn(members.configuration());
    open.sentTo = leader;
    open.sentTerm = status.term();
    open.lastId = ids.getAsLong();
    open.knownIndex = Math.max(status.commitIndex(), members.index());
    open.unresolved.add(open.lastId);
    sender.accept(
        leader,
        new ForwardedChange(
            open.lastId,
            change,
            open.knownIndex,
            open.request.options().waitsForNewVoters(),
            open.firstCommitIndex,
            open.request.levelMax()));
  }

  void handleResponse(long nowNanos, ForwardedChangeResponse response, CoreStatus status) {
    for (Open open : all) {
      if (!open.unresolved.contains(response.id())) {
        continue;
      }
      boolean isAwaited = open.lastId == response.id() && open.sentTo != HardState.NONE;
      Kind kind = open.request.change().kind();
      boolean changesNoMember = kind == Kind.TRANSFER_LEADERSHIP || kind == Kind.UPGRADE;
      switch (response.outcome()) {
        case DONE -> {
          open.isConfirmed = true;
          // A change ends only when this member has the new configuration, if there is one.
          if (changesNoMember || !open.wasMissing) {
            open.request.succeed(MembershipView.of(status));
          }
        }
        case UNKNOWN -> {
          if (changesNoMember) {
            open.request.fail(new Unknown(response.text()));
          } else if (isAwaited) {
            lostLeader(nowNanos, open, response.text());
          }
        }
        case RETRY, REJECTED -> {
          open.unresolved.remove(response.id());
          if (isAwaited) {
            notDone(nowNanos, open, response);
          }
        }
      }
    }
  }

  private void notDone(long nowNanos, Open open, ForwardedChangeResponse response) {
    open.sentTo = HardState.NONE;
    boolean isFinal = response.outcome() == ForwardedChangeResponse.Outcome.REJECTED;
    NotDone.Obstacle obstacle = response.obstacle();
    if (obstacle == null) {
      open.obstacle =
          new NotDone(
              isFinal ? NotDone.Reason.REJECTED : NotDone.Reason.NO_LEADER, response.text());
    } else {
      open.obstacle = new NotDone(obstacle, response.text());
      // Each failed transfer delays writes for an election timeout, so this allows two of them.
      open.patienceNanos = Math.min(open.patienceNanos, nowNanos + electionNanos());
      isFinal |= nowNanos >= open.patienceNanos;
    }
    if (isFinal && !open.hasStarted) {
      open.request.fail(open.failure());
    }
  }

  /** Called when the connection to a member is lost. */
  void disconnected(long nowNanos, long member) {
    for (Open open : all) {
      if (open.sentTo == member) {
        lostLeader(nowNanos, open, "the connection to the leader was lost before it responded");
      }
    }
  }

  private void lostLeader(long nowNanos, Open open, String reason) {
    open.sentTo = HardState.NONE;
    open.obstacle = new NotDone(NotDone.Reason.NO_LEADER, reason);
    open.giveUpNanos = Math.max(open.giveUpNanos, nowNanos + startNanos());
  }

  private static void expire(Open open, MembershipView members) {
    if (open.isConfirmed) {
      open.request.succeed(members);
    } else if (open.needsAttempt()) {
      open.request.fail(open.failure());
    } else {
      String reason =
          members.configuration().isStaging()
              ? "a new voter has not caught up; the change is still in progress"
              : "the change was not committed in time";
      open.request.fail(new Unknown(reason + CHECK));
    }
  }

  /** Called when this member learns that its removal is committed. */
  void removed(CoreStatus status) {
    for (Open open : all) {
      if (open.request.change().removes(settings.member()) && open.mayHaveStarted()) {
        open.request.succeed(MembershipView.of(status));
      }
    }
  }

  /** Returns the time at which a request is due or expires, or {@link Long#MAX_VALUE}. */
  long deadlineNanos() {
    long earliestNanos = Long.MAX_VALUE;
    for (Open open : all) {
      earliestNanos = Math.min(earliestNanos, open.request.deadlineNanos());
      earliestNanos =
          open.needsAttempt() ? Math.min(earliestNanos, open.retryNanos) : earliestNanos;
    }
    return earliestNanos;
  }

  /** Fails all requests, because the node is stopping. */
  void close(String reason) {
    for (Open open : all) {
      open.obstacle = new NotDone(NotDone.Reason.STOPPED, reason);
      open.request.fail(open.failure());
    }
    all.clear();
  }
}
