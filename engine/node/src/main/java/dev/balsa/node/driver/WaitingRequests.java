package dev.balsa.node.driver;

import dev.balsa.core.Bytes;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.node.CommandClass;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage.ForwardedProposal;
import dev.balsa.node.PeerMessage.ForwardedRead;
import dev.balsa.node.Transport;
import dev.balsa.node.agents.NodeRequest;
import dev.balsa.node.agents.NodeRequest.Proposal;
import dev.balsa.node.agents.NodeRequest.Query;
import dev.balsa.node.driver.OpenRequests.Proposals;
import dev.balsa.node.driver.OpenRequests.Reads;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Local commands and reads that are waiting for leadership, for a connection to the leader, or for
 * the leader's current write to finish. Confined to the consensus loop.
 */
final class WaitingRequests {
  private final NodeSettings settings;
  private final Transport transport;
  private final ToLongFunction<OpenRequests.Open> ids;
  private final HeldProposals held;
  private final List<Proposal> proposals = new ArrayList<>();
  private final List<Query<?>> reads = new ArrayList<>();

  /** Members that have disconnected and have not sent a message since. */
  private final Set<Long> lost = new HashSet<>();

  private long leaderChangedNanos = Long.MIN_VALUE;
  private long retryAtNanos = Long.MIN_VALUE;

  /**
   * Creates an empty queue.
   *
   * @param ids registers requests when they are sent to a leader, and returns their ID
   * @param held receives the commands if this member is the leader
   */
  WaitingRequests(
      NodeSettings settings,
      Transport transport,
      ToLongFunction<OpenRequests.Open> ids,
      HeldProposals held) {
    this.settings = settings;
    this.transport = transport;
    this.ids = ids;
    this.held = held;
  }

  void add(Proposal proposal) {
    proposals.add(proposal);
  }

  void add(Query<?> read) {
    reads.add(read);
  }

  /**
   * Requeues requests that a non-leader rejected, ahead of later requests.
   *
   * @param byFormerLeader whether the rejection came from a member that is known to be replaced
   */
  void requeue(
      long nowNanos,
      boolean byFormerLeader,
      List<Proposal> rejectedProposals,
      List<Query<?>> rejectedReads) {
    proposals.addAll(0, rejectedProposals);
    reads.addAll(0, rejectedReads);
    // Retry a newly discovered leader immediately; the old one would only reject them again.
    if (!byFormerLeader && nowNanos > leaderChangedNanos) {
      retryAtNanos = nowNanos + settings.limits().timeouts().retryMillis() * 1_000_000L;
    }
  }

  /** Removes and returns the matching requests. */
  List<NodeRequest<?>> take(Predicate<NodeRequest<?>> which) {
    List<NodeRequest<?>> taken = new ArrayList<>();
    move(proposals, which, taken);
    move(reads, which, taken);
    return taken;
  }

  /** Moves the matching requests from one list to the end of another, in order. */
  static <T> void move(List<T> from, Predicate<? super T> which, List<? super T> to) {
    from.removeIf(each -> {
      boolean matches = which.test(each);
      if (matches) {
        to.add(each);
      }
      return matches;
    });
  }

  /** Called when this member's role or the known leader changes. */
  void leaderChanged(long nowNanos) {
    leaderChangedNanos = nowNanos;
    retryAtNanos = Long.MIN_VALUE;
  }

  /** Called when a message arrives from a member. */
  void messageReceived(long from) {
    if (!lost.isEmpty()) {
      lost.remove(from);
    }
  }

  /** Called when the connection to a member is lost. */
  void disconnected(long member) {
    lost.add(member);
  }

  /** Returns the time at which to retry rejected requests. */
  long deadlineNanos() {
    boolean isRetryScheduled = retryAtNanos != Long.MIN_VALUE;
    return isRetryScheduled && !isEmpty() ? retryAtNanos : Long.MAX_VALUE;
  }

  private boolean isEmpty() {
    return proposals.isEmpty() && reads.isEmpty();
  }

  /**
   * Sends all requests to the leader, if it is reachable.
   *
   * @param isLeader whether this member is the leader, in which case the requests go to its own
   *     core as events
   */
  void dispatch(long nowNanos, boolean isLeader, long leader, long term, List<Event> events) {

    if (nowNanos < retryAtNanos) {
      return;
    }
    retryAtNanos = Long.MIN_VALUE;
    if (isEmpty() || !(isLeader || isReachable(leader))) {
      return;
    }
    long to = isLeader ? settings.member() : leader;
    // Commands that could not leave stay here, where they can still expire as "not done".
    if (!held.isWriteInFlight()) {
      propose(nowNanos, to, isLeader, events);
    }
    if (!reads.isEmpty()) {
      read(to, term, isLeader, events);
    }
  }

  private void propose(long nowNanos, long to, boolean isLeader, List<Event> events) {
    for (List<@Nullable Proposal> batch : batches()) {
      List<Bytes> commands = OpenRequests.remaining(batch).stream().map(Proposal::command).toList();
      long id = ids.applyAsLong(new Proposals(to, batch));
      if (isLeader) {
        held.add(nowNanos, new Event.Propose(id, commands), events);
      } else {
        transport.send(to, new ForwardedProposal(id, commands));
      }
    }
    proposals.clear();
  }

  private boolean isReachable(long member) {
    return member != HardState.NONE
        && member != settings.member()
        && !lost.contains(member)
        && transport.isConnected(member);
  }

  /**
   * Splits the proposals into batches within the limits of one AppendEntries, so that each fits in
   * a frame.
   */
  private List<List<@Nullable Proposal>> batches() {
    long costMax =
        Math.min(settings.consensus().appendBytesMax(), settings.consensus().uncommittedBytesMax());
    List<List<@Nullable Proposal>> batches = new ArrayList<>();
    long cost = 0;
    CommandClass batchClass = null;
    for (Proposal proposal : proposals) {
      cost += proposal.cost();
      if (batches.isEmpty() || cost > costMax || proposal.batchClass() != batchClass) {
        batchClass = proposal.batchClass();
        batches.add(new ArrayList<>());
        cost = proposal.cost();
      }
      batches.getLast().add(proposal);
    }
    return batches;
  }

  private void read(long to, long term, boolean isLeader, List<Event> events) {
    long id = ids.applyAsLong(new Reads(to, new ArrayList<>(reads)));
    reads.clear();
    if (isLeader) {
      events.add(new Event.Read(id));
    } else {
      transport.send(to, new ForwardedRead(id, term));
    }
  }
}
