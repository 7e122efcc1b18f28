package dev.balsa.node.requests;

import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.Refusal;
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
import dev.balsa.node.requests.OpenChanges.RequestedChange;
import dev.balsa.node.turns.ApplierMail;
import dev.balsa.node.turns.RefusalText;
import dev.balsa.node.turns.Request;
import dev.balsa.node.turns.Request.MemberChange;
import dev.balsa.node.turns.Request.Proposal;
import dev.balsa.node.turns.Request.Query;
import dev.balsa.node.turns.Request.TransferLeadership;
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
 * Tracks all requests that await a response from the leader, and the client or member that made
 * each. Confined to the consensus thread.
 *
 * <p>One idea: all the ways in which a request can complete are in one table, so that one rule
 * covers them.
 */
public final class OpenRequests {
  /*
   * The rule: a command that may have been appended completes as "unknown". Every other request
   * completes as "not done", and may be retried before its deadline.
   *
   * A command that was never sent, or was rejected, had no effect, and is retried until its
   * deadline. A command that was sent without a response may be in the leader's log. It completes
   * as "unknown" when the connection is lost, the leader changes, or the deadline passes. Reads
   * have no side effects and are always retried.
   *
   * A leader keeps one write in flight. Commands that arrive in the meantime, local or forwarded,
   * wait here and form the next write; concurrent writes used more CPU and were no faster. If the
   * disk hangs, the number of bytes waiting here is limited, and the core rejects the rest.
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
    PeerMessage refused(Refusal refusal, long askInstead) {
      return isRead
          ? new ForwardedReadResponse(id, refusal, 0, askInstead)
          : new ForwardedProposalResponse(id, refusal, 0, 0, askInstead);
    }
  }

  private final NodeSettings settings;
  private final Transport transport;
  private final LongSupplier ids;
  private final StateMachine stateMachine;
  private final List<ApplierMail> toApplier;
  private final WaitingRequests waiting;
  private final OpenChanges changes;
  private final Map<Long, Open> byId = new LinkedHashMap<>();
  private boolean leads;
  private long leader = HardState.NONE;
  private boolean diskFull;

  /** True if this member is the leader and has a write in flight. */
  private boolean writes;

  /** Forwarded commands that are waiting for the current write to finish. */
  private final List<Event.Propose> passedOn = new ArrayList<>();

  private long passedOnBytes;
  private long expiryNanos = Long.MAX_VALUE;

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
      List<ApplierMail> toApplier) {
    this.settings = settings;
    this.transport = transport;
    this.ids = ids;
    this.stateMachine = stateMachine;
    this.toApplier = toApplier;
    this.waiting = new WaitingRequests(settings, transport, this::enter);
    this.changes = new OpenChanges(settings.member(), members, transport, toApplier);
  }

  /** Adds a request from a local client. Commands and reads are held until {@link #dispatch}. */
  public void add(Request<?> request, List<Event> events) {
    switch (request) {
      case Proposal proposal -> {
        expiryNanos = Math.min(expiryNanos, request.deadlineNanos());
        waiting.add(proposal);
      }
      case Query<?> query -> {
        expiryNanos = Math.min(expiryNanos, request.deadlineNanos());
        waiting.add(query);
      }
      case TransferLeadership handover ->
          events.add(new Event.TransferLeadership(enter(new Transfer(handover)), handover.to()));
      case MemberChange change -> {
        try {
          RequestedChange requested = changes.judge(change, leads, leader);
          events.add(new Event.ChangeMembership(enter(requested), requested.target()));
        } catch (NotDone cause) {
          end(List.of(change), cause);
        }
      }
      case Request.TakeSnapshot elsewhere ->
          throw new IllegalStateException("snapshot requests belong on the applier thread");
    }
  }

  /** Adds forwarded commands. Rejects them if this member could not apply them. */
  public void add(long from, ForwardedProposal request, List<Event> events) {
    if (request.commands().isEmpty()) {
      return;
    }
    Forwarded open = new Forwarded(from, request.id(), false);
    // The commands come from one member, so this member can decode either all or none.
    if (request.commands().stream().anyMatch(command -> stateMachine.refusal(command) != null)) {
      transport.send(from, open.refused(Refusal.UNREADABLE, HardState.NONE));
    } else {
      Event.Propose event = new Event.Propose(enter(open), request.commands(), from);
      long bytes = request.memoryBytes();
      if (writes && passedOnBytes + bytes <= settings.consensus().uncommittedBytesMax()) {
        passedOn.add(event);
        passedOnBytes += bytes;
      } else {
        events.add(event);
      }
    }
  }

  /** Adds forwarded reads. */
  public void add(long from, ForwardedRead request, List<Event> events) {
    long id = enter(new Forwarded(from, request.id(), true));
    events.add(new Event.Read(id, request.byLease()));
  }

  /** Adds an entry to the table and returns its ID. */
  private long enter(Open open) {
    long id = ids.getAsLong();
    byId.put(id, open);
    return id;
  }

  /**
   * Called after each turn of the core.
   *
   * @param nowWrites whether this member is the leader, has a write in flight, and has disk space
   */
  public void writes(boolean nowWrites) {
    writes = nowWrites;
  }

  /** Sends the queued commands and reads to the leader, if it is reachable. */
  public void dispatch(long nowNanos, List<Event> events) {
    if (!writes && !passedOn.isEmpty()) {
      events.addAll(passedOn);
      passedOn.clear();
      passedOnBytes = 0;
    }
    if (diskFull && !leads) {
      end(waiting.take(Proposal.class::isInstance), RefusalText.ownDiskFull());
    }
    waiting.dispatch(nowNanos, leads, leader, writes, events);
  }

  /** Called when commands or a membership change have been appended, locally or by the leader. */
  public void proposed(long id, long firstIndex, long term) {
    switch (byId.remove(id)) {
      case Proposals own -> toApplier.add(new ApplierMail.Filed(firstIndex, term, own.batch()));
      case RequestedChange own -> changes.appended(own, firstIndex);
      case Forwarded other ->
          transport.send(
              other.from(),
              new ForwardedProposalResponse(other.id(), null, firstIndex, term, HardState.NONE));
      case null -> {} // late response: the request has already completed
      case Open other -> byId.put(id, other); // response to a different kind of request
    }
  }

  /** Called when a read index has been confirmed, locally or by the leader. */
  public void ready(long id, long readIndex) {
    switch (byId.remove(id)) {
      case Reads own -> toApplier.add(new ApplierMail.Ready(readIndex, own.batch()));
      case Forwarded other ->
          transport.send(
              other.from(), new ForwardedReadResponse(other.id(), null, readIndex, HardState.NONE));
      case null -> {}
      case Open other -> byId.put(id, other);
    }
  }

  /**
   * Called when a request has been rejected, locally or by the leader.
   *
   * @param askInstead the current leader, or {@link HardState#NONE}
   */
  public void refused(long nowNanos, long id, Refusal refusal, long askInstead) {
    long self = settings.member();
    switch (byId.remove(id)) {
      case Proposals own -> refused(nowNanos, left(own.batch()), List.of(), refusal);
      case Reads own -> refused(nowNanos, List.of(), own.batch(), refusal);
      case Transfer(TransferLeadership own) ->
          end(List.of(own), RefusalText.ofTransfer(refusal, own.to(), self, askInstead));
      case RequestedChange own when refusal == Refusal.NO_CHANGE ->
          toApplier.add(new ApplierMail.Succeeded<>(own.request(), changes.members()));
      case RequestedChange own ->
          end(List.of(own.request()), RefusalText.ofChange(refusal, self, askInstead));
      case Forwarded other -> transport.send(other.from(), other.refused(refusal, askInstead));
      case null -> {}
    }
  }

  private void refused(
      long nowNanos, List<Proposal> proposals, List<Query<?>> reads, Refusal refusal) {
    NotDone cause = RefusalText.ofCommandOrRead(refusal);
    if (cause == null) {
      waiting.addAgain(nowNanos, proposals, reads);
    } else {
      end(proposals, cause);
      end(reads, cause);
    }
  }

  /** Handles the leader's response to a forwarded proposal. */
  public void answered(long nowNanos, ForwardedProposalResponse response) {
    Refusal refusal = response.refusal();
    if (refusal == null) {
      proposed(response.id(), response.firstIndex(), response.term());
    } else {
      refused(nowNanos, response.id(), refusal, response.leader());
    }
  }

  /** Handles the leader's response to a forwarded read. */
  public void answered(long nowNanos, ForwardedReadResponse response) {
    Refusal refusal = response.refusal();
    if (refusal == null) {
      ready(response.id(), response.readIndex());
    } else {
      refused(nowNanos, response.id(), refusal, response.leader());
    }
  }

  /** Called when a leadership transfer completes. */
  public void transferred(Effect.Transferred effect) {
    if (byId.remove(effect.id()) instanceof Transfer(TransferLeadership own)) {
      if (effect.outcome() == TransferOutcome.DONE) {
        toApplier.add(new ApplierMail.Succeeded<>(own, effect.leader()));
      } else {
        end(List.of(own), RefusalText.ofTransfer(effect, settings.member()));
      }
    }
  }

  /** Updates the disk-full state from an event of the log writer. */
  public void told(Event event) {
    diskFull =
        event instanceof Event.DiskFull || (diskFull && !(event instanceof Event.DiskHasRoom));
  }

  /** Called when this member's role changes. */
  public void changed(long nowNanos, Effect.RoleChanged effect) {
    leads = effect.role() == RoleName.LEADER;
    leaderChanged(nowNanos);
  }

  /** Called when the known leader changes. */
  public void changed(long nowNanos, Effect.LeaderChanged effect) {
    leader = effect.leader();
    leaderChanged(nowNanos);
  }

  private void leaderChanged(long nowNanos) {
    waiting.leaderChanged(nowNanos);
    long self = settings.member();
    long current = leads ? self : leader;
    if (current != HardState.NONE) {
      giveUpOn(
          to -> to != current && to != self,
          "the member that it was forwarded to is no longer the leader");
    }
  }

  /** Called when the configuration changes or is committed. */
  public void changed(Effect.ConfigurationChanged effect) {
    changes.changed(effect);
  }

  /** Called after each turn. Fails pending membership changes if leadership was lost. */
  public void turned() {
    if (!leads) {
      changes.giveUp("leadership was lost during the membership change; check the member list");
    }
  }

  /** Called when a message arrives from a member. */
  public void heard(long from) {
    waiting.heard(from);
  }

  /** Called when the connection to a member is lost. */
  public void disconnected(long member) {
    waiting.disconnected(member);
    giveUpOn(to -> to == member, "the connection to member " + member + ", the leader, was lost");
  }

  /** Removes the requests sent to members that will no longer respond. */
  private void giveUpOn(LongPredicate to, String why) {
    List<Proposal> commands = new ArrayList<>();
    List<Query<?>> reads = new ArrayList<>();
    takeBack((member, request) -> to.test(member), commands, reads);
    reads.forEach(waiting::add);
    end(commands, RefusalText.leaderLost(why));
  }

  /** Returns the time of the next turn if no message arrives. */
  public long deadlineNanos() {
    return Math.min(Math.min(expiryNanos, waiting.deadlineNanos()), changes.deadlineNanos());
  }

  /** Fails the requests whose deadlines have passed. */
  public void expire(long nowNanos) {
    if (nowNanos >= expiryNanos) {
      int timeoutMillis = settings.limits().timeouts().requestTimeoutMillis();
      if (writes) {
        end(
            waiting.take(each -> each instanceof Proposal && isOver(each, nowNanos)),
            RefusalText.slowDisk(timeoutMillis));
      }
      end(nowNanos, RefusalText.noLeader(timeoutMillis), RefusalText.noAnswer(timeoutMillis));
      expiryNanos = Math.max(expiryNanos, nowNanos + EXPIRY_PAUSE_NANOS);
    }
    changes.expire(nowNanos);
  }

  /** Fails all requests, because the node is stopping. */
  public void close(String why) {
    end(
        Long.MAX_VALUE,
        new NotDone(NotDone.Reason.STOPPED, why),
        RefusalText.stoppedBeforeAnswer(why));
    for (Open open : byId.values()) {
      switch (open) {
        case Transfer(TransferLeadership own) -> end(List.of(own), new Unknown(why));
        case RequestedChange own -> end(List.of(own.request()), new Unknown(why));
        default -> {}
      }
    }
    byId.clear();
    changes.giveUp(why);
  }

  /**
   * Fails expired commands and reads according to the rule above.
   *
   * @param notDone the exception for requests that were not appended
   * @param unknown the exception for requests that may have been appended
   */
  private void end(long nowNanos, NotDone notDone, Unknown unknown) {
    expiryNanos = Long.MAX_VALUE;
    List<Request<?>> notAppended = waiting.take(each -> isOver(each, nowNanos));
    List<Proposal> perhapsAppended = new ArrayList<>();
    takeBack((member, request) -> isOver(request, nowNanos), perhapsAppended, notAppended);
    end(notAppended, notDone);
    end(perhapsAppended, unknown);
  }

  /** Removes the matching commands and reads from those in flight. */
  private void takeBack(
      BiPredicate<Long, Request<?>> which, List<Proposal> commands, List<? super Query<?>> reads) {
    byId.values()
        .removeIf(open ->
            switch (open) {
              case Proposals(long to, List<@Nullable Proposal> batch) -> {
                batch.replaceAll(each ->
                    each != null && which.test(to, each) && commands.add(each) ? null : each);
                yield left(batch).isEmpty();
              }
              case Reads(long to, List<Query<?>> batch) -> {
                batch.removeIf(each -> which.test(to, each) && reads.add(each));
                yield batch.isEmpty();
              }
              default -> false;
            });
  }

  private boolean isOver(Request<?> request, long nowNanos) {
    if (request.deadlineNanos() <= nowNanos) {
      return true;
    }
    expiryNanos = Math.min(expiryNanos, request.deadlineNanos());
    return false;
  }

  private void end(List<? extends Request<?>> requests, RequestException cause) {
    if (!requests.isEmpty()) {
      toApplier.add(new ApplierMail.Ended(requests, cause));
    }
  }

  /** Returns the commands of a batch that have not expired. */
  static List<Proposal> left(List<@Nullable Proposal> requests) {
    return requests.stream().filter(Objects::nonNull).toList();
  }
}
