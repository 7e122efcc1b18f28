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
 * The table of all requests that no leader has answered yet, with the client or the member that
 * waits for the answer. Used by the consensus thread.
 *
 * <p>One idea: every way in which a request can end, in one table, so that one rule holds for all.
 */
public final class OpenRequests {
  /*
   * The rule: a command that may have been appended ends as "unknown"; every other request ends as
   * "not done", and may be sent again before its deadline.
   *
   * A command that was never sent, or was refused, did not happen. It waits for the next attempt
   * until its deadline. A command that was sent and not answered may be in the leader's log. Its
   * client gets "unknown" when the connection is lost, when another member leads, or at the
   * deadline. Reads change nothing, so they are always sent again.
   *
   * A leader has one write in flight. Commands that come meanwhile, from its own clients or from
   * other members, wait here and form the next write together: several writes at a time cost more
   * processor time and were no faster. If the disk hangs, the bytes that wait here are bounded;
   * the core refuses the rest.
   */

  /** Shortest time between two searches for expired requests. */
  private static final long EXPIRY_PAUSE_NANOS = 10_000_000;

  /** An entry of the table. */
  sealed interface Open permits Proposals, Reads, Transfer, RequestedChange, Forwarded {}

  /**
   * Commands of this member's clients, sent to the leader together. Their order gives their
   * indexes, so an expired command is replaced by null.
   */
  record Proposals(long to, List<@Nullable Proposal> batch) implements Open {}

  /** Reads of this member's clients, sent to the leader together. */
  record Reads(long to, List<Query<?>> batch) implements Open {}

  /** A leadership transfer for a client of this member. */
  private record Transfer(TransferLeadership request) implements Open {}

  /** Commands or reads from another member, with the id that it gave them. */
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

  /** Whether this member leads and has a write in flight. */
  private boolean writes;

  /** Commands from other members that wait for the end of the write. */
  private final List<Event.Propose> passedOn = new ArrayList<>();

  private long passedOnBytes;
  private long expiryNanos = Long.MAX_VALUE;

  /**
   * Creates an empty table.
   *
   * @param ids gives each event and message an id of its own
   * @param members the members at the start of the node
   * @param toApplier receives the mail for the applier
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

  /** Adds a request of a client of this member. Commands and reads wait for {@link #dispatch}. */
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
          throw new IllegalStateException("a snapshot is for the applier");
    }
  }

  /**
   * Adds commands from another member. A command that this member cannot apply must not be
   * appended.
   */
  public void add(long from, ForwardedProposal request, List<Event> events) {
    if (request.commands().isEmpty()) {
      return;
    }
    Forwarded open = new Forwarded(from, request.id(), false);
    // All commands come from one member, so either all or none are readable here.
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

  /** Adds reads from another member. */
  public void add(long from, ForwardedRead request, List<Event> events) {
    long id = enter(new Forwarded(from, request.id(), true));
    events.add(new Event.Read(id, request.byLease()));
  }

  /** Adds an entry to the table, and returns its id. */
  private long enter(Open open) {
    long id = ids.getAsLong();
    byId.put(id, open);
    return id;
  }

  /**
   * Called after each turn of the core.
   *
   * @param nowWrites whether this member leads, has a write in flight, and its disk has room
   */
  public void writes(boolean nowWrites) {
    writes = nowWrites;
  }

  /** Sends the waiting commands and reads to the leader, if it can be reached. */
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

  /** Commands or a membership change were appended, here or at the leader. */
  public void proposed(long id, long firstIndex, long term) {
    switch (byId.remove(id)) {
      case Proposals own -> toApplier.add(new ApplierMail.Filed(firstIndex, term, own.batch()));
      case RequestedChange own -> changes.appended(own, firstIndex);
      case Forwarded other ->
          transport.send(
              other.from(),
              new ForwardedProposalResponse(other.id(), null, firstIndex, term, HardState.NONE));
      case null -> {} // a late answer: the request has already ended
      case Open other -> byId.put(id, other); // the answer to a request of another kind
    }
  }

  /** A read index was confirmed, here or at the leader. */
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
   * A request was refused, here or at the leader.
   *
   * @param askInstead the member that leads, or {@link HardState#NONE}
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

  /** The leader answered a forwarded proposal. */
  public void answered(long nowNanos, ForwardedProposalResponse response) {
    Refusal refusal = response.refusal();
    if (refusal == null) {
      proposed(response.id(), response.firstIndex(), response.term());
    } else {
      refused(nowNanos, response.id(), refusal, response.leader());
    }
  }

  /** The leader answered a forwarded read. */
  public void answered(long nowNanos, ForwardedReadResponse response) {
    Refusal refusal = response.refusal();
    if (refusal == null) {
      ready(response.id(), response.readIndex());
    } else {
      refused(nowNanos, response.id(), refusal, response.leader());
    }
  }

  /** A leadership transfer ended. */
  public void transferred(Effect.Transferred effect) {
    if (byId.remove(effect.id()) instanceof Transfer(TransferLeadership own)) {
      if (effect.outcome() == TransferOutcome.DONE) {
        toApplier.add(new ApplierMail.Succeeded<>(own, effect.leader()));
      } else {
        end(List.of(own), RefusalText.ofTransfer(effect, settings.member()));
      }
    }
  }

  /** The log writer reported an event, perhaps that the disk is full or has room again. */
  public void told(Event event) {
    diskFull =
        event instanceof Event.DiskFull || (diskFull && !(event instanceof Event.DiskHasRoom));
  }

  /** This member has another role. */
  public void changed(long nowNanos, Effect.RoleChanged effect) {
    leads = effect.role() == RoleName.LEADER;
    leaderChanged(nowNanos);
  }

  /** This member knows another leader, or none. */
  public void changed(long nowNanos, Effect.LeaderChanged effect) {
    leader = effect.leader();
    leaderChanged(nowNanos);
  }

  private void leaderChanged(long nowNanos) {
    waiting.leaderChanged(nowNanos);
    long self = settings.member();
    long current = leads ? self : leader;
    if (current != HardState.NONE) {
      giveUpOn(to -> to != current && to != self, "the member it was passed on to no longer leads");
    }
  }

  /** Another configuration is in force, or the present one was committed. */
  public void changed(Effect.ConfigurationChanged effect) {
    changes.changed(effect);
  }

  /**
   * A turn of the core ended. If the leadership was lost in it, so are the requests for changes.
   */
  public void turned() {
    if (!leads) {
      changes.giveUp("leadership was lost while the change was going on; look at the members");
    }
  }

  /** A message from a member arrived. */
  public void heard(long from) {
    waiting.heard(from);
  }

  /** The connection to a member was lost. */
  public void disconnected(long member) {
    waiting.disconnected(member);
    giveUpOn(to -> to == member, "the connection to member " + member + ", which leads, was lost");
  }

  /** Removes the requests that were sent to members which will not answer any more. */
  private void giveUpOn(LongPredicate to, String why) {
    List<Proposal> commands = new ArrayList<>();
    List<Query<?>> reads = new ArrayList<>();
    takeBack((member, request) -> to.test(member), commands, reads);
    reads.forEach(waiting::add);
    end(commands, RefusalText.leaderLost(why));
  }

  /** The time of the next turn if no mail comes. */
  public long deadlineNanos() {
    return Math.min(Math.min(expiryNanos, waiting.deadlineNanos()), changes.deadlineNanos());
  }

  /** Ends the requests whose deadline has passed. */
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

  /** Ends all requests, because the node stops. */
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
   * Ends the commands and reads whose deadline has passed, by the one rule.
   *
   * @param notDone for those that were not appended
   * @param unknown for those that may have been appended
   */
  private void end(long nowNanos, NotDone notDone, Unknown unknown) {
    expiryNanos = Long.MAX_VALUE;
    List<Request<?>> notAppended = waiting.take(each -> isOver(each, nowNanos));
    List<Proposal> perhapsAppended = new ArrayList<>();
    takeBack((member, request) -> isOver(request, nowNanos), perhapsAppended, notAppended);
    end(notAppended, notDone);
    end(perhapsAppended, unknown);
  }

  /** Removes some of the commands and reads that were sent to members. */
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

  /** The commands of a batch that have not expired. */
  static List<Proposal> left(List<@Nullable Proposal> requests) {
    return requests.stream().filter(Objects::nonNull).toList();
  }
}
