package dev.balsa.groups;

import dev.balsa.core.ConsensusCore;
import dev.balsa.core.Raft;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.NanoClock;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.StateMachine;
import dev.balsa.node.Transport;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.node.turns.Agent;
import dev.balsa.node.turns.AgentRunner;
import dev.balsa.node.turns.DedicatedThreads;
import dev.balsa.node.turns.IdlePolicy;
import dev.balsa.node.turns.Lifecycle;
import dev.balsa.node.turns.Scheduler;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the nodes of many Raft groups on a few shared threads: one for consensus, one for snapshots,
 * and as many for logs and state machines as {@link HostLimits} specifies.
 *
 * <p>An idle group quiesces on all its members: it sends no heartbeats until a request arrives or a
 * member disconnects (see {@link HostLimits#quietMillis}). {@link
 * dev.balsa.node.NodeStatus#lastContactMillis} keeps growing during that time.
 *
 * <p>Each node has its own log, transport and state machine, and its failure does not affect the
 * others. However, a state machine that blocks also blocks the others on its thread.
 *
 * <p>The threads are daemon threads named {@code balsa-<name>-consensus} and so on. Thread-safe.
 */
public final class RaftHost implements AutoCloseable {
  private static final int SINGLE_THREAD = 1;

  private final HostLimits limits;
  private final String name;
  private final NanoClock clock = NanoClock.system();
  private final Map<Scheduler.Duty, List<SharedThread>> threads =
      new EnumMap<>(Scheduler.Duty.class);
  private final Executor snapshotWriter;
  private final AtomicInteger started = new AtomicInteger();
  private final Map<RaftNode, SharedThreads> nodes = new HashMap<>();
  private int starting;
  private boolean closed;

  private RaftHost(HostLimits limits, String name) {
    this.limits = limits;
    this.name = name;
    this.snapshotWriter = DedicatedThreads.snapshotWriter("balsa-" + name + "-snapshot-writer");
    for (Scheduler.Duty duty : Scheduler.Duty.values()) {
      int count =
          switch (duty) {
            case LOG -> limits.logThreads();
            case APPLIER -> limits.applierThreads();
            case CONSENSUS, SNAPSHOTS, SEGMENTS -> SINGLE_THREAD;
          };
      List<SharedThread> all = new ArrayList<>();
      for (int i = 1; i <= count; i++) {
        String thread = "balsa-" + name + "-" + duty.threadSuffix() + (count == 1 ? "" : "-" + i);
        all.add(new SharedThread(thread, clock, limits.gridMillis() * 1_000_000L));
      }
      threads.put(duty, List.copyOf(all));
    }
  }

  /**
   * Creates a host and starts its threads.
   *
   * @param name included in thread names; usually the member ID
   */
  public static RaftHost start(HostLimits limits, String name) {
    RaftHost host = new RaftHost(limits, name);
    host.threads.values().forEach(all -> all.forEach(SharedThread::start));
    return host;
  }

  /**
   * Starts the node of a group, like {@link RaftNode#start}. Closing the host closes the node.
   *
   * @throws IllegalStateException if {@link HostLimits#groupsMax} nodes are running or the host is
   *     closed; the caller then still owns the log and the transport
   * @throws java.io.UncheckedIOException see {@link RaftNode#start}
   */
  public RaftNode start(
      NodeSettings settings,
      SegmentedLog log,
      Transport transport,
      StateMachine stateMachine,
      NodeObserver... observers) {
    reserveSlot();
    SharedThreads scheduler = new SharedThreads(started.getAndIncrement());
    RaftNode node = null;
    try {
      node = RaftNode.start(settings, log, transport, stateMachine, List.of(observers), scheduler);
      return node;
    } finally {
      finishStart(node, scheduler);
    }
  }

  private void reserveSlot() {
    synchronized (nodes) {
      checkOpen();
      nodes.keySet().removeIf(RaftNode::isTerminated);
      int running = nodes.size() + starting;
      if (running >= limits.groupsMax()) {
        throw new IllegalStateException(
            "host %s already runs %s groups (groupsMax is %s); close a group or raise the limit"
                .formatted(name, running, limits.groupsMax()));
      }
      starting++;
    }
  }

  private void finishStart(@Nullable RaftNode node, SharedThreads scheduler) {
    synchronized (nodes) {
      starting--;
      if (node != null) {
        nodes.put(node, scheduler);
      }
      if (!closed || node == null) {
        return;
      }
    }
    node.close();
    checkOpen();
  }

  private void checkOpen() {
    synchronized (nodes) {
      if (closed) {
        throw new IllegalStateException("host " + name + " is closed");
      }
    }
  }

  /** Runs the agents of one node on the threads of the host. */
  private final class SharedThreads implements Scheduler {
    private final int number;
    private @Nullable Quiescence quiescence;

    SharedThreads(int number) {
      this.number = number;
    }

    @Override
    public NanoClock clock() {
      return clock;
    }

    @Override
    public AgentRunner runner(Duty duty, Agent agent, Lifecycle lifecycle) {
      List<SharedThread> all = threads.getOrDefault(duty, List.of());
      return all.get(Math.floorMod(number, all.size())).runner(agent, lifecycle);
    }

    @Override
    public Executor snapshotWriter() {
      return snapshotWriter;
    }

    @Override
    public ConsensusCore core(NodeSettings settings, Raft raft, Transport transport) {
      quiescence = Quiescence.of(raft, settings, limits, transport);
      return quiescence == null ? raft : quiescence;
    }

    @Override
    public IdlePolicy idlePolicy() {
      return quiescence == null ? IdlePolicy.NONE : quiescence;
    }

    boolean isAsleep() {
      return quiescence != null && quiescence.isQuiesced();
    }
  }

  /** Returns whether the caller is one of the host's threads. */
  boolean isCurrentThread() {
    return threads.values().stream().flatMap(List::stream).anyMatch(SharedThread::isCurrent);
  }

  /** Returns the number of running nodes. */
  public int groups() {
    synchronized (nodes) {
      nodes.keySet().removeIf(RaftNode::isTerminated);
      return nodes.size();
    }
  }

  /** Returns the number of nodes whose groups are quiesced. */
  public int quiescedGroups() {
    synchronized (nodes) {
      return (int) nodes.values().stream().filter(SharedThreads::isAsleep).count();
    }
  }

  /** Closes all nodes as {@link RaftNode#closeAll} does, and then stops the threads. Idempotent. */
  @Override
  public void close() {
    List<RaftNode> all;
    synchronized (nodes) {
      closed = true;
      all = List.copyOf(nodes.keySet());
    }
    RaftNode.closeAll(all);
    threads.values().forEach(each -> each.forEach(SharedThread::close));
  }
}
