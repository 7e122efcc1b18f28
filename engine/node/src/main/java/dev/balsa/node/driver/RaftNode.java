package dev.balsa.node.driver;

import dev.balsa.core.Bytes;
import dev.balsa.core.ConsensusCore;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.Raft;
import dev.balsa.core.Recovered;
import dev.balsa.core.RoleName;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.Consistency;
import dev.balsa.node.Counter;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NanoClock;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.ReadResult;
import dev.balsa.node.StateMachine;
import dev.balsa.node.Transport;
import dev.balsa.node.Witness;
import dev.balsa.node.divergence.DivergenceWatch;
import dev.balsa.node.divergence.HashedMachine;
import dev.balsa.node.divergence.StateHashes;
import dev.balsa.node.requests.RequestIntake;
import dev.balsa.node.snapshots.Snapshotter;
import dev.balsa.node.timing.NodeTimings;
import dev.balsa.node.turns.Agent;
import dev.balsa.node.turns.AgentRunner;
import dev.balsa.node.turns.ConsensusMail;
import dev.balsa.node.turns.GuardedAgent;
import dev.balsa.node.turns.Lifecycle;
import dev.balsa.node.turns.Mailbox;
import dev.balsa.node.turns.Mailboxes;
import dev.balsa.node.turns.NodeContext;
import dev.balsa.node.turns.Observers;
import dev.balsa.node.turns.OwnThreads;
import dev.balsa.node.turns.Request;
import dev.balsa.node.turns.Scheduler;
import dev.balsa.node.turns.SnapshotMail;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A running member of a cluster; the entry point for programs.
 *
 * <p>Every member accepts every request and passes it on to the leader. Every future completes
 * within {@link dev.balsa.node.NodeLimits.Timeouts#requestTimeoutMillis()} as long as the state
 * machine returns, and at the latest when the node is closed or fails. Futures complete on the
 * applier's thread, and functions chained to them without an executor run there. They may call this
 * node, but must be short, because the state machine waits meanwhile, and must never wait for
 * another request of this node: that would be a deadlock. Consensus, disk and network have other
 * threads and never wait for such functions.
 *
 * <p>The threads are daemons named {@code balsa-<member>-consensus}, {@code -log}, {@code -applier}
 * {@code -snapshots} and {@code -segments}, and {@code -snapshot-writer} while a snapshot is
 * written. So a node does not keep a program running; wait for {@link #terminated}. Thread-safe.
 *
 * <p>One idea: the requests that programs can make of a node, with the promises of each method, and
 * how its parts start and end together.
 */
public final class RaftNode implements Transport.Receiver, AutoCloseable {
  private static final System.Logger LOGGER = AsyncLogger.of(RaftNode.class);

  private final NodeSettings settings;
  private final boolean witness;
  private final SegmentedLog log;
  private final NodeContext context;
  private final ConsensusLoop consensus;
  private final Applier applier;
  private final RequestIntake requests;
  private final List<AgentRunner> runners;
  private final AtomicInteger running;
  private final AtomicLong messagesDropped = new AtomicLong();
  private final CompletableFuture<@Nullable Void> terminated = new CompletableFuture<>();

  private RaftNode(
      NodeSettings settings,
      SegmentedLog log,
      Transport transport,
      StateMachine stateMachine,
      List<NodeObserver> watching,
      Scheduler scheduler) {
    Witness.check(settings, stateMachine);
    Observers observers = new Observers(watching);
    NanoClock clock = scheduler.clock();
    Lifecycle lifecycle = new Lifecycle(settings.member(), observers);
    Mailboxes mailboxes = Mailboxes.of(settings.limits());
    Recovered recovered = log.recovered();
    long nowNanos = clock.nanos();
    this.settings = settings;
    this.log = log;
    this.witness = stateMachine instanceof Witness;
    this.context = new NodeContext(mailboxes, transport, observers, clock, lifecycle);
    Raft raft = raft(settings, recovered, nowNanos);
    ConsensusCore core = scheduler.core(settings, raft, transport);
    this.requests = new RequestIntake(settings, stateMachine, context);
    StateHashes hashes = new StateHashes();
    this.consensus =
        new ConsensusLoop(
            settings,
            core,
            scheduler.idlePolicy(),
            context,
            requestIds(settings),
            stateMachine,
            new DivergenceWatch(
                settings, raft.configuration(), hashes, transport, observers, lifecycle));
    LogWriter logWriter = new LogWriter(log, context, LogWriter.pauseNanos(settings.consensus()));
    this.applier =
        new Applier(
            settings,
            recovered.snapshot(),
            log,
            HashedMachine.of(settings, stateMachine, hashes),
            context);
    Snapshotter snapshotter =
        new Snapshotter(
            log, settings.snapshots(), settings.scrub(), context, scheduler.snapshotWriter());
    AgentRunner segmentMaker =
        runner(scheduler, Scheduler.Duty.SEGMENTS, new SegmentMaker(log.nextSegment()));
    log.nextSegment().leaveToMaker(segmentMaker::wake);
    observers.started(settings, recovered, nowNanos);
    this.runners =
        List.of(
            runner(scheduler, Scheduler.Duty.CONSENSUS, consensus, mailboxes.consensus()),
            runner(scheduler, Scheduler.Duty.LOG, logWriter, mailboxes.logWriter()),
            runner(scheduler, Scheduler.Duty.APPLIER, applier, mailboxes.applier()),
            runner(scheduler, Scheduler.Duty.SNAPSHOTS, snapshotter, mailboxes.snapshotter()),
            segmentMaker);
    this.running = new AtomicInteger(runners.size());
    lifecycle.wakes(runners);
  }

  private AgentRunner runner(
      Scheduler scheduler, Scheduler.Duty duty, Agent agent, Mailbox<?> mailbox) {
    AgentRunner runner = runner(scheduler, duty, agent);
    mailbox.wakes(runner);
    return runner;
  }

  private AgentRunner runner(Scheduler scheduler, Scheduler.Duty duty, Agent agent) {
    Agent guarded = new GuardedAgent(agent, context.lifecycle(), this::agentClosed);
    return scheduler.runner(duty, guarded, context.lifecycle());
  }

  private static Raft raft(NodeSettings settings, Recovered recovered, long nowNanos) {
    return new Raft(
        settings.member(),
        settings.configuration(),
        settings.consensus(),
        settings.seed(),
        recovered,
        nowNanos);
  }

  /**
   * Request ids that no other incarnation of this member has used, with overwhelming probability.
   */
  private static LongSupplier requestIds(NodeSettings settings) {
    long start = new SplittableRandom(settings.seed() * 31 + settings.member()).nextLong();
    AtomicLong next = new AtomicLong(start);
    return next::getAndIncrement;
  }

  /**
   * Starts a member. From now on the node owns the log and the transport, and closes them when it
   * ends.
   *
   * @param log open, and not used elsewhere
   * @param transport not started yet
   * @param stateMachine empty; the newest snapshot is restored, and the log after it is applied
   * @param observers receive the node's events, in this order
   * @throws java.io.UncheckedIOException if the transport cannot listen; log and transport are then
   *     closed
   */
  public static RaftNode start(
      NodeSettings settings,
      SegmentedLog log,
      Transport transport,
      StateMachine stateMachine,
      NodeObserver... observers) {
    return start(
        settings,
        log,
        transport,
        stateMachine,
        List.of(observers),
        new OwnThreads(settings.member()));
  }

  /**
   * As {@link #start(NodeSettings, SegmentedLog, Transport, StateMachine, NodeObserver...)}, with
   * another scheduler for the agents.
   */
  public static RaftNode start(
      NodeSettings settings,
      SegmentedLog log,
      Transport transport,
      StateMachine stateMachine,
      List<NodeObserver> observers,
      Scheduler scheduler) {
    RaftNode node = new RaftNode(settings, log, transport, stateMachine, observers, scheduler);
    try {
      transport.members(node.status().members().configuration());
      // The core may have something to send in its first turn.
      transport.start(node);
    } catch (RuntimeException e) {
      node.shutdown();
      node.runners.forEach(AgentRunner::start);
      node.close();
      throw e;
    }
    node.runners.forEach(AgentRunner::start);
    return node;
  }

  /**
   * Proposes a command. A member that does not lead passes it on to the leader, or waits until
   * there is one. The node never proposes a command a second time once it may have been appended.
   *
   * @return completes with the answer of the state machine once this member has applied the
   *     command, so that a later read here sees it. Fails with {@link
   *     dev.balsa.node.RequestException.NotDone} if the command was not applied and never will be,
   *     or with {@link dev.balsa.node.RequestException.Unknown} if the outcome is not known
   */
  public CompletableFuture<Bytes> propose(Bytes command) {
    return requests.propose(command);
  }

  /**
   * Proposes each command as {@link #propose} does, in one turn, so that they share a sync and
   * their messages. Each succeeds or fails by itself.
   *
   * @return a future for each command, in their order
   */
  public List<CompletableFuture<Bytes>> proposeAll(List<Bytes> commands) {
    return requests.proposeAll(commands);
  }

  /**
   * Proposes a command as {@link #propose} does, but without the answer of the state machine. So a
   * {@link Witness}, which has no state, can do this, too.
   */
  public CompletableFuture<?> proposeUnanswered(Bytes command) {
    return requests.proposeUnanswered(command);
  }

  /**
   * Reads from the state machine, linearizably: the answer reflects every write that was answered,
   * on any member, before this call (dissertation §6.4).
   *
   * @param query run on the applier's thread of this member; should be short. The future fails with
   *     any exception that it throws
   * @return fails with {@link dev.balsa.node.RequestException.NotDone} if no majority confirmed a
   *     leader in time, or if this member is too far behind
   */
  public <T extends @Nullable Object> CompletableFuture<T> read(Supplier<T> query) {
    return requests.read(query);
  }

  /**
   * Reads from the state machine of this member without asking others: the answer reflects some
   * committed past state. Otherwise as {@link #read}.
   */
  public <T extends @Nullable Object> CompletableFuture<T> readLocal(Supplier<T> query) {
    return requests.readLocal(query);
  }

  /**
   * Reads from the state machine with a chosen freshness, and returns how stale the answer may be.
   *
   * @param query as in {@link #read(Supplier)}
   * @return fails as in {@link #read(Supplier)}, and for {@link Consistency#LEASE} with the reason
   *     {@link dev.balsa.node.RequestException.NotDone.Reason#REFUSED} if the leader gives no
   *     leases
   */
  public <T extends @Nullable Object> CompletableFuture<ReadResult<T>> read(
      Consistency consistency, Supplier<T> query) {
    return requests.read(consistency, query);
  }

  /**
   * Transfers leadership to another voter (dissertation §3.10). For at most one election timeout
   * proposals wait for the next leader; if the transfer fails, this member goes on leading.
   *
   * @param to the next leader
   * @return completes with {@code to} once that member leads. Fails with {@link
   *     dev.balsa.node.RequestException.NotDone} if this member does not lead, the other one cannot
   *     lead, or a third one was elected, and with {@link dev.balsa.node.RequestException.Unknown}
   *     if there was no news of the next leader within an election timeout
   */
  public CompletableFuture<Long> transferLeadership(long to) {
    return requests.transferLeadership(to);
  }

  /**
   * Transfers leadership to the best voter: one that was heard from recently, with the highest
   * priority, and then with the longest log.
   *
   * @return completes with the next leader
   */
  public CompletableFuture<Long> transferLeadership() {
    return requests.transferLeadership(HardState.NONE);
  }

  /**
   * Changes the members to any set of voters and learners (dissertation chapter 4). New voters
   * first catch up with the log. Then entries need majorities of both the old and the new voters,
   * and in the end only of the new ones. Only the leader accepts a change, one at a time. While the
   * new voters of a change still catch up, another change replaces it; if that one includes the
   * first, both complete together.
   *
   * @param change makes the new members from the present ones or, during a change, from those it
   *     leads to. Runs on the consensus thread; if it throws, the request is refused
   * @return completes with the members when the change is committed and complete. Fails with {@link
   *     dev.balsa.node.RequestException.NotDone} if the change was refused or replaced, and with
   *     {@link dev.balsa.node.RequestException.Unknown} if it still goes on after {@link
   *     dev.balsa.node.NodeLimits.Timeouts#changeTimeoutMillis()}
   */
  public CompletableFuture<MembershipView> changeMembers(UnaryOperator<MembershipTarget> change) {
    return requests.changeMembers(change);
  }

  /**
   * Takes a snapshot of this member's state now, regardless of its {@link
   * dev.balsa.node.SnapshotLimits}.
   *
   * @return completes with the index of the snapshot's last entry as soon as the state is frozen.
   *     The node then writes it in the background; {@link NodeStatus#snapshotIndex} shows when it
   *     is durable. Fails with {@link dev.balsa.node.RequestException.NotDone} if no entry has been
   *     applied yet or the state machine takes no snapshots
   */
  public CompletableFuture<Long> takeSnapshot() {
    return requests.takeSnapshot();
  }

  @Override
  public void received(long from, PeerMessage message) {
    boolean misdirected =
        message instanceof PeerMessage.Consensus consensus
            && (consensus.message().from() != from
                || consensus.message().to() != settings.member());
    if (misdirected || context.mailboxes().offer(from, message) == Mailbox.Outcome.FULL) {
      messagesDropped.incrementAndGet();
    }
  }

  @Override
  public void disconnected(long member) {
    context.mailboxes().consensus().add(new ConsensusMail.Lost(member));
    context.mailboxes().snapshotter().add(new SnapshotMail.Lost(member));
  }

  /** Returns whether {@link #terminated} has completed. */
  public boolean isTerminated() {
    return terminated.isDone();
  }

  /** The settings with which the node was started. */
  public NodeSettings settings() {
    return settings;
  }

  /**
   * The state of this member. It is consistent: the applied index is never above the commit index.
   */
  public NodeStatus status() {
    // Read before the commit index, so that it is never above it.
    long appliedIndex = applier.appliedIndex();
    CoreStatus now = consensus.status();
    boolean leads = now.role() == RoleName.LEADER;
    Contacts contacts = consensus.contacts();
    long nowNanos = context.clock().nanos();
    return new NodeStatus(
        settings.member(),
        context.lifecycle().phase(),
        now,
        appliedIndex,
        leads ? 0 : contacts.leaderMillis(nowNanos),
        leads ? contacts.followersMillis(nowNanos) : Map.of(),
        consensus.voteRequests().pendingMillis(nowNanos),
        messagesDropped.get(),
        witness);
  }

  /** What the core said after its last turn. Unlike {@link #status} it allocates nothing. */
  public CoreStatus coreStatus() {
    return consensus.status();
  }

  /** How long syncing and applying have taken. */
  public NodeTimings timings() {
    return context.observers().timings();
  }

  /** How often something happened since the node was started. */
  public long count(Counter counter) {
    return context.observers().count(counter);
  }

  /**
   * Completes when the node has ended: normally after {@link #close}, exceptionally with the cause
   * if the state machine threw an exception or the disk failed, or with a {@link
   * dev.balsa.node.RemovedException} if the cluster has removed the member. A program usually exits
   * with an error code after a failure. Functions chained to this future run on the last of the
   * node's threads.
   */
  public CompletableFuture<@Nullable Void> terminated() {
    return terminated.copy();
  }

  /**
   * Stops the node. A leader first hands over to another member, for at most {@link
   * dev.balsa.node.NodeLimits.Timeouts#handOverTimeoutMillis()}. Then the node refuses new
   * requests, ends the waiting ones, ends its threads, and closes the transport and the log. This
   * method waits for that, for at most {@link
   * dev.balsa.node.NodeLimits.Timeouts#closeTimeoutMillis()}. If a thread is still stuck in the
   * state machine or the disk by then, the waiting requests end all the same, the transport is
   * closed, the log stays open for that thread, and {@link #terminated} fails with the reason.
   * Idempotent. Safe from any thread; called by one of the node's own, it does not wait.
   */
  @Override
  public void close() {
    closeAll(List.of(this));
  }

  /**
   * Closes several nodes as {@link #close} does, but concurrently, so that it takes about as long
   * as closing one. Does not wait if called on a thread of one of the nodes.
   */
  public static void closeAll(List<RaftNode> nodes) {
    if (nodes.stream().flatMap(node -> node.runners.stream()).anyMatch(AgentRunner::isCurrent)) {
      nodes.forEach(RaftNode::shutdown);
      return;
    }
    List<CompletableFuture<?>> transfers = new ArrayList<>();
    nodes.forEach(node -> transfers.add(node.handOver()));
    long transferStart = System.nanoTime();
    for (int i = 0; i < nodes.size(); i++) {
      int timeoutMillis = nodes.get(i).settings.limits().timeouts().handOverTimeoutMillis();
      await(transfers.get(i), remainingNanos(transferStart, timeoutMillis));
    }
    nodes.forEach(RaftNode::shutdown);
    long shutdownStart = System.nanoTime();
    for (RaftNode node : nodes) {
      int timeoutMillis = node.settings.limits().timeouts().closeTimeoutMillis();
      node.awaitEnd(remainingNanos(shutdownStart, timeoutMillis));
    }
  }

  private static long remainingNanos(long startNanos, int timeoutMillis) {
    return timeoutMillis * 1_000_000L - (System.nanoTime() - startNanos);
  }

  /**
   * Begins to transfer leadership if this member leads and another voter is connected. The node
   * stops even if this fails; the others then elect a leader after an election timeout.
   */
  CompletableFuture<?> handOver() {
    NodeStatus now = status();
    boolean anyoneThere =
        now.role() == RoleName.LEADER
            && context.lifecycle().isRunning()
            && settings.limits().timeouts().handOverTimeoutMillis() > 0
            && now.members().configuration().voters().stream()
                .anyMatch(
                    voter -> voter != settings.member() && context.transport().isConnected(voter));
    return anyoneThere ? transferLeadership() : CompletableFuture.completedFuture(null);
  }

  /**
   * Waits until a node that is stopping has ended. After the timeout, ends its requests and its
   * transport without the stuck thread.
   */
  void awaitEnd(long timeoutNanos) {
    if (!await(terminated, timeoutNanos)) {
      abandon();
    }
  }

  /**
   * Starts to stop the node without a leadership transfer, and returns immediately. {@link
   * #terminated} completes when the node has stopped.
   */
  public void shutdown() {
    context.lifecycle().stop();
  }

  private static boolean await(CompletableFuture<?> future, long timeoutNanos) {
    long startNanos = System.nanoTime();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          long leftNanos = timeoutNanos - (System.nanoTime() - startNanos);
          future.get(Math.max(leftNanos, 0), TimeUnit.NANOSECONDS);
          return true;
        } catch (ExecutionException failed) {
          return true;
        } catch (TimeoutException e) {
          return false;
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void abandon() {
    String stuck =
        runners.stream()
            .filter(AgentRunner::isAlive)
            .map(AgentRunner::whereabouts)
            .collect(Collectors.joining(", "));
    IllegalStateException cause =
        new IllegalStateException(
            "member %s did not stop within %s ms: %s"
                .formatted(
                    settings.member(), settings.limits().timeouts().closeTimeoutMillis(), stuck));
    LOGGER.log(System.Logger.Level.ERROR, cause.getMessage());
    // The applier's thread may be the one that is stuck, so this one answers its clients.
    applier.abandon();
    for (ConsensusMail piece : context.mailboxes().consensus().close()) {
      if (piece instanceof Request<?> request) {
        request.drop(context.lifecycle().reason());
      }
    }
    context.transport().close();
    terminated.completeExceptionally(cause);
  }

  /** The thread that closes the last agent closes the transport and the log. */
  private void agentClosed() {
    if (running.decrementAndGet() > 0) {
      return;
    }
    closeOwned("transport", context.transport());
    closeOwned("log", log);
    Throwable failure = context.lifecycle().failure();
    if (failure == null) {
      terminated.complete(null);
    } else {
      terminated.completeExceptionally(failure);
    }
  }

  private void closeOwned(String what, AutoCloseable owned) {
    try {
      owned.close();
    } catch (Exception e) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "closing the " + what + " of member " + settings.member(),
          e);
    }
  }
}
