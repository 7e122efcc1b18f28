package dev.balsa.node.driver;

import dev.balsa.core.CoreStatus;
import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.Rejection;
import dev.balsa.core.RoleName;
import dev.balsa.core.TransferOutcome;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.PeerMessage.ForwardedProposal;
import dev.balsa.node.PeerMessage.ForwardedProposalResponse;
import dev.balsa.node.PeerMessage.ForwardedRead;
import dev.balsa.node.PeerMessage.ForwardedReadResponse;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.StateMachine;
import dev.balsa.node.Transport;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.NodeRequest;
import dev.balsa.node.agents.NodeRequest.MemberChange;
import dev.balsa.node.agents.NodeRequest.Proposal;
import dev.balsa.node.agents.NodeRequest.Query;
import dev.balsa.node.agents.NodeRequest.TransferLeadership;
import dev.balsa.node.agents.RequestErrors;
import dev.balsa.node.driver.OpenChanges.RequestedChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the commands, reads, leadership transfers, membership changes and upgrades that await a
 * response from the leader, and the client or member that made each. The requests of {@link
 * RaftNode#requestChange} belong to {@code ChangeForwarder} instead. Confined to the consensus
 * loop.
 *
 * <p>Leaders change and connections break while requests are in flight, and a client may repeat a
 * write only if it had no effect. Every request must therefore complete by its deadline, a command
 * must never be appended twice, and "not done" must never be reported for one that may have been
 * appended.
 *
 * <p>Commands and reads first wait in {@link WaitingRequests}. They leave in batches, to this
 * member's core if it is the leader and otherwise to the leader, and each batch is recorded here
 * under an ID. A response gives a batch of commands its index and term, or a batch of reads its
 * read index, and the batch then passes to the applier, which completes its futures. Batches that
 * other members have forwarded are recorded in the same table, so that the core's response can be
 * sent back. See docs/design/driver.md#outcomes.
 */
public final class OpenRequests {
  /*
   * The rule: a command that may have been appended completes as "unknown". Every other request
   * completes as "not done", and may be retried before its deadline.
   *
   * A command that was never sent, or was rejected, had no effect, and is retried until its
   * deadline. A command that was sent without a response may be in the leader's log. It completes
   * as "unknown" when the connection is lost, the deadline passes, or the leader has been replaced
   * and has been silent for an election timeout. A leader that transfers its leadership still
   * responds, but its successor's first message may arrive earlier. Reads have no side effects and
   * are always retried.
   */

  /** The minimum interval between scans for expired requests. */
  private static final long EXPIRY_PAUSE_NANOS = 10_000_000;

  /** An entry of the table. */
  sealed interface Open permits Proposals, Reads, Transfer, RequestedChange, Forwarded {}

  /**
   * Local commands that were sent to the leader as a batch. Their positions determine their
   * indexes, so an expired command is replaced with null.
   */
  record Proposals(long to, List<@Nullable Proposal> batch) implements Open {}

  /** Local reads that were sent to the leader as a batch. */
  record Reads(long to, List<Query<?>> batch) implements Open {}

  /** A leadership transfer for a client of this member. */
  private record Transfer(TransferLeadership request) implements Open {}

  /** Commands or reads forwarded by another member, with the ID that it assigned. */
  private record Forwarded(long from, long id, boolean isRead) implements Open {
    PeerMessage rejected(Rejection rejection, long leaderHint) {
      return isRead
          ? new ForwardedReadResponse(id, rejection, 0, 0, leaderHint)
          : new ForwardedProposalResponse(id, rejection, 0, 0, leaderHint);
    }
  }

  private final NodeSettings settings;
  private final Transport transport;
  private final LongSupplier ids;
  private final StateMachine stateMachine;
  private final List<ApplierMessage> toApplier;
  private final WaitingRequests waiting;
  private final HeldProposals held;
  private final OpenChanges changes;
  private final InitialLevel initialLevel;
  private final DiskReserve reserve;
  private final Map<Long, Open> byId = new LinkedHashMap<>();
  private boolean isLeader;
  private long leader = HardState.NONE;

  /** Equals the core's term while a leader is known, because a new term clears the leader. */
  private long leaderTerm;

  private long expiryNanos = Long.MAX_VALUE;

  /** When the latest leader will have been silent for an election timeout. */
  private long leaderSilentNanos = Long.MIN_VALUE;

  /** When to stop waiting for the responses of former leaders. */
  private long abandonNanos = Long.MAX_VALUE;

  /**
   * Creates an empty table.
   *
   * @param ids supplies a unique ID for each event and message
   * @param members the members at startup
   * @param toApplier collects the messages for the applier
   */
  public OpenRequests(
      NodeSettings settings,
      Transport transport,
      LongSupplier ids,
      StateMachine stateMachine,
      MembershipView members,
      List<ApplierMessage> toApplier) {
    this.settings = settings;
    this.transport = transport;
    this.ids = ids;
    this.stateMachine = stateMachine;
    this.toApplier = toApplier;
    this.held = new HeldProposals(settings);
    this.waiting = new WaitingRequests(settings, transport, this::register, held);
    this.reserve = new DiskReserve(stateMachine);
    this.changes =
        new OpenChanges(settings.member(), settings.build(), members, transport, toApplier);
    this.initialLevel = new InitialLevel(settings, ids);
  }

  /** Adds a request from a local client. Commands and reads are held until {@link #dispatch}. */
  public void add(NodeRequest<?> request, List<Event> events) {
    switch (request) {
      case Proposal proposal -> {
        expiryNanos = Math.min(expiryNanos, request.deadlineNanos());
        waiting.add(proposal);
      }
      case Query<?> query -> {
        expiryNanos = Math.min(expiryNanos, request.deadlineNanos());
        waiting.add(query);
      }
      case TransferLeadership transfer ->
          events.add(new Event.TransferLeadership(register(new Transfer(transfer)), transfer.to()));
      case MemberChange change -> {
        try {
          RequestedChange requested = changes.prepare(change, isLeader, leader);
          events.add(new Event.ChangeMembership(register(requested), requested.target()));
        } catch (NotDone cause) {
          fail(List.of(change), cause);
        }
      }
      case NodeRequest.Upgrade upgrade -> {
        try {
          RequestedChange requested = changes.prepare(upgrade, isLeader, leader);
          events.add(new Event.RaiseLevel(register(requested), requested.level()));
        } catch (NotDone cause) {
          fail(List.of(upgrade), cause);
        }
      }
      case NodeRequest.Change misrouted ->
          throw new IllegalStateException("this request belongs to the ChangeForwarder");
      case NodeRequest.TakeSnapshot misrouted ->
          throw new IllegalStateException("snapshot requests belong on the applier thread");
    }
  }

  /** Adds forwarded commands. Rejects them if this member could not apply them. */
  public void add(long nowNanos, long from, ForwardedProposal request, List<Event> events) {
    if (request.commands().isEmpty()) {
      return;
    }
    Forwarded open = new Forwarded(from, request.id(), false);
    // The commands come from one member, so this member can decode either all or none.
    if (request.commands().stream().anyMatch(command -> stateMachine.rejection(command) != null)) {
      transport.send(from, open.rejected(Rejection.UNREADABLE, HardState.NONE));
    } else {
      held.add(nowNanos, new Event.Propose(register(open), request.commands(), from), events);
    }
  }

  /** Adds forwarded reads. */
  public void add(long from, ForwardedRead request, List<Event> events) {
    long id = register(new Forwarded(from, request.id(), true));
    events.add(new Event.Read(id, from, request.term()));
  }

  /** Adds an entry to the table and returns its ID. */
  private long register(Open open) {
    long id = ids.getAsLong();
    byId.put(id, open);
    return id;
  }

  /** Returns whether new commands would only wait, so that they need not wake the loop. */
  boolean holdsProposals() {
    return held.isWriteInFlight();
  }

  /** Sends the queued commands and reads to the leader, if it is reachable. */
  public void dispatch(long nowNanos, List<Event> events) {
    held.release(nowNanos, events);
    if (reserve.isDiskFull() && !isLeader) {
      fail(
          waiting.take(each -> each instanceof Proposal own && !reserve.forwards(own.command())),
          RequestErrors.ownDiskFull());
    }
    waiting.dispatch(nowNanos, isLeader, leader, leaderTerm, events);
    if (initialLevel.isPending()) {
      initialLevel.raise(nowNanos, changes.upgradeCheck(), events);
    }
  }

  /** Called when the commit index advances. */
  public void committed() {
    initialLevel.committed();
  }

  /** Called when commands or a membership change have been appended, locally or by the leader. */
  public void proposed(long id, long firstIndex, long term) {
    switch (byId.remove(id)) {
      case Proposals own ->
          toApplier.add(new ApplierMessage.Appended(firstIndex, term, own.batch()));
      case RequestedChange own -> changes.appended(own, firstIndex);
      case Forwarded other ->
          transport.send(
              other.from(),
              new ForwardedProposalResponse(other.id(), null, firstIndex, term, HardState.NONE));
      case null -> {} // late response: the request has already completed
      case Open other -> byId.put(id, other); // response to a different kind of request
    }
  }

  /** Called when the leader of a term, which may be this member, has confirmed a read index. */
  public void ready(long id, long readIndex, long term) {
    switch (byId.remove(id)) {
      case Reads own -> toApplier.add(new ApplierMessage.Ready(readIndex, term, own.batch()));
      case Forwarded other ->
          transport.send(
              other.from(),
              new ForwardedReadResponse(other.id(), null, readIndex, term, HardState.NONE));
      case null -> {}
      case Open other -> byId.put(id, other);
    }
  }

  /**
   * Called when a request has been rejected, locally or by the leader.
   *
   * @param leaderHint the current leader, or {@link HardState#NONE}
   */
  public void rejected(long nowNanos, long id, Rejection rejection, long leaderHint) {
    long self = settings.member();
    switch (byId.remove(id)) {
      case Proposals own ->
          rejected(nowNanos, own.to(), remaining(own.batch()), List.of(), rejection);
      case Reads own -> rejected(nowNanos, own.to(), List.of(), own.batch(), rejection);
      case Transfer(TransferLeadership own) ->
          fail(List.of(own), RequestErrors.ofTransfer(rejection, own.to(), self, leaderHint));
      case RequestedChange own when rejection == Rejection.NO_CHANGE ->
          toApplier.add(new ApplierMessage.Succeeded<>(own.request(), changes.members()));
      case RequestedChange own ->
          fail(List.of(own.request()), RequestErrors.ofChange(rejection, self, leaderHint));
      case Forwarded other -> transport.send(other.from(), other.rejected(rejection, leaderHint));
      case null -> {}
    }
  }

  private void rejected(
      long nowNanos, long by, List<Proposal> proposals, List<Query<?>> reads, Rejection rejection) {
    NotDone cause = RequestErrors.ofCommandOrRead(rejection);
    if (cause == null) {
      waiting.requeue(nowNanos, isFormerLeader(by), proposals, reads);
    } else if (rejection == Rejection.NO_SPACE) {
      List<Proposal> failed = new ArrayList<>(proposals);
      waiting.requeue(nowNanos, isFormerLeader(by), reserve.takeRetries(failed), reads);
      fail(failed, cause);
    } else {
      fail(proposals, cause);
      fail(reads, cause);
    }
  }

  /** Handles the leader's response to a forwarded proposal. */
  public void handleResponse(long nowNanos, ForwardedProposalResponse response) {
    Rejection rejection = response.rejection();
    if (rejection == null) {
      proposed(response.id(), response.firstIndex(), response.term());
    } else {
      rejected(nowNanos, response.id(), rejection, response.leader());
    }
  }

  /** Handles the leader's response to a forwarded read. */
  public void handleResponse(long nowNanos, ForwardedReadResponse response) {
    Rejection rejection = response.rejection();
    if (rejection == null) {
      ready(response.id(), response.readIndex(), response.term());
    } else {
      rejected(nowNanos, response.id(), rejection, response.leader());
    }
  }

  /** Called when this member, as leader, appends the first entry of a new cluster. */
  public void founded() {
    initialLevel.founded();
  }

  /** Called when a leadership transfer completes. */
  public void transferred(Effect.Transferred effect) {
    if (byId.remove(effect.id()) instanceof Transfer(TransferLeadership own)) {
      if (effect.outcome() == TransferOutcome.DONE) {
        toApplier.add(new ApplierMessage.Succeeded<>(own, effect.leader()));
      } else {
        fail(List.of(own), RequestErrors.ofTransfer(effect, settings.member()));
      }
    }
  }

  /** Returns the rules for a full disk. */
  public DiskReserve reserve() {
    return reserve;
  }

  /** Called when this member's role changes. */
  public void changed(long nowNanos, Effect.RoleChanged effect) {
    isLeader = effect.role() == RoleName.LEADER;
    leaderChanged(nowNanos);
  }

  /** Called when the known leader changes. */
  public void changed(long nowNanos, Effect.LeaderChanged effect) {
    leader = effect.leader();
    leaderTerm = effect.term();
    leaderChanged(nowNanos);
    if (leader != HardState.NONE && leader != settings.member()) {
      // The message that revealed the leader arrived before it was known.
      leaderHeard(nowNanos);
    }
  }

  private void leaderChanged(long nowNanos) {
    waiting.leaderChanged(nowNanos);
    if (isLeader || leader != HardState.NONE) {
      List<Query<?>> reads = new ArrayList<>();
      removeInFlight(
          (to, request) -> request instanceof Query<?> && isFormerLeader(to),
          new ArrayList<>(),
          reads);
      reads.forEach(waiting::add);
      boolean awaitsResponse =
          byId.values().stream()
              .anyMatch(open -> open instanceof Proposals own && isFormerLeader(own.to()));
      abandonNanos = awaitsResponse ? leaderSilentNanos : Long.MAX_VALUE;
      abandonFormerLeaders(nowNanos);
    }
  }

  private boolean isFormerLeader(long member) {
    return member != settings.member() && (isLeader || member != leader);
  }

  private void abandonFormerLeaders(long nowNanos) {
    if (nowNanos >= abandonNanos) {
      abandonNanos = Long.MAX_VALUE;
      abandonSentTo(
          this::isFormerLeader, "the member that it was forwarded to is no longer the leader");
    }
  }

  /** Called when the configuration changes or is committed. */
  public void changed(Effect.ConfigurationChanged effect) {
    changes.changed(effect);
  }

  /** Called after each turn. Fails pending membership changes if leadership was lost. */
  public void afterTurn(CoreStatus core) {
    held.afterTurn(core);
    if (!isLeader) {
      changes.failAll("leadership was lost during the membership change; check the member list");
      initialLevel.notLeader();
    }
  }

  /** Called when a message arrives from a member. */
  public void messageReceived(long nowNanos, long from) {
    if (from == leader) {
      leaderHeard(nowNanos);
    }
    waiting.messageReceived(from);
  }

  private void leaderHeard(long nowNanos) {
    leaderSilentNanos = nowNanos + settings.consensus().electionTimeoutMillis() * 1_000_000L;
  }

  /** Called when the connection to a member is lost. */
  public void disconnected(long member) {
    waiting.disconnected(member);
    abandonSentTo(
        to -> to == member, "the connection to member " + member + ", the leader, was lost");
  }

  /** Removes the requests sent to members that will no longer respond. */
  private void abandonSentTo(LongPredicate to, String reason) {
    List<Proposal> commands = new ArrayList<>();
    List<Query<?>> reads = new ArrayList<>();
    removeInFlight((member, request) -> to.test(member), commands, reads);
    reads.forEach(waiting::add);
    fail(commands, RequestErrors.leaderLost(reason));
  }

  /** Returns the time of the next turn if no message arrives. */
  public long deadlineNanos() {
    return Math.min(
        Math.min(expiryNanos, abandonNanos),
        Math.min(waiting.deadlineNanos(), changes.deadlineNanos()));
  }

  /** Fails the requests whose deadlines have passed. */
  public void expire(long nowNanos) {
    if (nowNanos >= expiryNanos) {
      int timeoutMillis = settings.limits().timeouts().requestTimeoutMillis();
      if (held.isWriteInFlight()) {
        fail(
            waiting.take(each -> each instanceof Proposal && isExpired(each, nowNanos)),
            RequestErrors.slowDisk(timeoutMillis));
      }
      fail(
          nowNanos, RequestErrors.noLeader(timeoutMillis), RequestErrors.noResponse(timeoutMillis));
      expiryNanos = Math.max(expiryNanos, nowNanos + EXPIRY_PAUSE_NANOS);
    }
    abandonFormerLeaders(nowNanos);
    changes.expire(nowNanos);
  }

  /** Fails all requests, because the node is stopping. */
  public void close(String reason) {
    fail(
        Long.MAX_VALUE,
        new NotDone(NotDone.Reason.STOPPED, reason),
        RequestErrors.stoppedBeforeResponse(reason));
    for (Open open : byId.values()) {
      switch (open) {
        case Transfer(TransferLeadership own) -> fail(List.of(own), new Unknown(reason));
        case RequestedChange own -> fail(List.of(own.request()), new Unknown(reason));
        default -> {}
      }
    }
    byId.clear();
    changes.failAll(reason);
  }

  /**
   * Fails expired commands and reads according to the rule above.
   *
   * @param notDone the exception for requests that were not appended
   * @param unknown the exception for requests that may have been appended
   */
  private void fail(long nowNanos, NotDone notDone, Unknown unknown) {
    expiryNanos = Long.MAX_VALUE;
    List<NodeRequest<?>> notAppended = waiting.take(each -> isExpired(each, nowNanos));
    List<Proposal> perhapsAppended = new ArrayList<>();
    removeInFlight((member, request) -> isExpired(request, nowNanos), perhapsAppended, notAppended);
    fail(notAppended, notDone);
    fail(perhapsAppended, unknown);
  }

  /** Removes the matching commands and reads from those in flight. */
  private void removeInFlight(
      BiPredicate<Long, NodeRequest<?>> which,
      List<Proposal> commands,
      List<? super Query<?>> reads) {
    byId.values()
        .removeIf(open ->
            switch (open) {
              case Proposals(long to, List<@Nullable Proposal> batch) -> {
                for (int i = 0; i < batch.size(); i++) {
                  Proposal each = batch.get(i);
                  if (each != null && which.test(to, each)) {
                    commands.add(each);
                    batch.set(i, null);
                  }
                }
                yield remaining(batch).isEmpty();
              }
              case Reads(long to, List<Query<?>> batch) -> {
                WaitingRequests.move(batch, each -> which.test(to, each), reads);
                yield batch.isEmpty();
              }
              default -> false;
            });
  }

  private boolean isExpired(NodeRequest<?> request, long nowNanos) {
    if (request.deadlineNanos() <= nowNanos) {
      return true;
    }
    expiryNanos = Math.min(expiryNanos, request.deadlineNanos());
    return false;
  }

  private void fail(List<? extends NodeRequest<?>> requests, RequestException cause) {
    if (!requests.isEmpty()) {
      toApplier.add(new ApplierMessage.Failed(requests, cause));
    }
  }

  /** Returns the commands of a batch that have not expired. */
  static List<Proposal> remaining(List<@Nullable Proposal> requests) {
    return requests.stream().filter(Objects::nonNull).toList();
  }
}
