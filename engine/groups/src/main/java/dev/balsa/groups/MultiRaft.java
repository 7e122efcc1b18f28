package dev.balsa.groups;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.MemberId;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.net.FencedException;
import dev.balsa.net.NetListener;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerStore;
import dev.balsa.node.EntriesLostException;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.StateMachine;
import dev.balsa.node.driver.RaftNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A member of many Raft groups, which share its threads, its connections, and its data directory.
 *
 * <p>The member persists the peers that it has met, so that it recognizes one that has lost its
 * data. If its own directory is fenced or disappears, it stops all groups; see {@link #terminated}.
 * Any other failure of a group does not affect the others. Thread-safe.
 */
public final class MultiRaft implements AutoCloseable {
  private static final System.Logger LOG = AsyncLogger.of(MultiRaft.class);

  private final String name;
  private final GroupLogs logs;
  private final PeerStore peers;
  private final SharedTransport transport;
  private final RaftHost host;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CompletableFuture<@Nullable Void> terminated = new CompletableFuture<>();

  private MultiRaft(
      String name, GroupLogs logs, PeerStore peers, SharedTransport transport, HostLimits limits) {
    this.name = name;
    this.logs = logs;
    this.peers = peers;
    this.transport = transport;
    this.host = RaftHost.start(limits, name);
  }

  /**
   * Starts a member with the default limits and no listener.
   *
   * @see #start(DataDirectory, NetSettings, HostLimits, GroupLimits, NetListener)
   */
  public static MultiRaft start(DataDirectory directory, NetSettings network) {
    return start(directory, network, HostLimits.DEFAULT, GroupLimits.DEFAULT, NetListener.NONE);
  }

  /**
   * Starts a member without any groups, and connects to its peers.
   *
   * @param directory an open directory, which the member closes when it stops or fails to start
   * @param network settings with the directory's identity; the known peers come from the directory
   * @param listener receives the events of the connections
   * @throws UncheckedIOException if the address or the certificates cannot be used
   */
  public static MultiRaft start(
      DataDirectory directory,
      NetSettings network,
      HostLimits hostLimits,
      GroupLimits groupLimits,
      NetListener listener) {
    GroupLogs logs = new GroupLogs(directory);
    PeerStore peers = new PeerStore(directory);
    SharedTransport transport;
    try {
      transport =
          SharedTransport.start(
              network.withKnown(directory.knownPeers()),
              groupLimits,
              event -> {
                peers.on(event);
                listener.on(event);
              });
    } catch (RuntimeException e) {
      peers.close();
      release(logs);
      throw e;
    }
    String name = MemberId.text(directory.identity().memberId());
    MultiRaft member = new MultiRaft(name, logs, peers, transport, hostLimits);
    var unused = peers.fenced().thenAccept(member::stop);
    return member;
  }

  /**
   * Opens or creates the log of a group and starts its node. Closing the node stops only this
   * group, which can then be started again.
   *
   * @param group the same number on all members, from 0 to 2,147,483,646
   * @param settings the limits on unacknowledged entries and snapshot chunks are lowered to fit in
   *     {@link GroupLimits#sharePercent}
   * @param logSettings small segments are best, because every group preallocates at least two
   * @param stateMachine empty; the latest snapshot and the log after it are applied
   * @throws IOException if the log cannot be opened; see {@link GroupLogs#openLog}
   * @throws IllegalStateException if this group or the maximum number of groups is already running,
   *     or the member has stopped
   */
  public RaftNode startGroup(
      int group,
      NodeSettings settings,
      LogSettings logSettings,
      StateMachine stateMachine,
      NodeObserver... observers)
      throws IOException {
    RaftNode node;
    // The lock keeps shutDown from releasing the directory while a log has no node to close it.
    synchronized (logs) {
      SegmentedLog log = logs.openLog(group, logSettings);
      try {
        node =
            host.start(
                transport.fit(settings), log, transport.group(group), stateMachine, observers);
      } catch (RuntimeException e) {
        if (!log.isClosed()) {
          log.close();
        }
        throw e;
      }
    }
    var unused =
        node.terminated()
            .whenComplete((nothing, failure) -> {
              if (failure != null && failure.getCause() instanceof EntriesLostException lost) {
                peers.entriesLost(lost);
              }
            });
    return node;
  }

  /** Returns the host that runs the groups. */
  public RaftHost host() {
    return host;
  }

  /** Returns the transport that the groups share. */
  public SharedTransport transport() {
    return transport;
  }

  /**
   * Returns a future that completes when all groups have stopped and the directory is released:
   * normally after {@link #close}, or exceptionally with a {@link FencedException}.
   */
  public CompletableFuture<@Nullable Void> terminated() {
    return terminated.copy();
  }

  /**
   * Closes all nodes as {@link RaftNode#closeAll} does, and then the connections and the directory.
   * If a thread is stuck in a state machine or the disk, the directory stays locked. Does not wait
   * if called on a thread that runs the groups. Idempotent.
   */
  @Override
  public void close() {
    stop(null);
    if (!host.isCurrentThread()) {
      terminated.exceptionally(fenced -> null).join();
    }
  }

  /** Uses a new thread, because the caller may be one of the threads that must exit. */
  private void stop(@Nullable FencedException cause) {
    if (stopping.compareAndSet(false, true)) {
      Thread.ofPlatform().name("balsa-" + name + "-shutdown").daemon().start(() -> shutDown(cause));
    }
  }

  private void shutDown(@Nullable FencedException cause) {
    try {
      if (cause != null) {
        LOG.log(Level.ERROR, "member " + name + " is stopping all groups: " + cause.getMessage());
        // A fenced member must not vote or acknowledge entries while it shuts down.
        transport.close();
      }
      host.close();
      transport.close();
      peers.close();
      if (logs.areAllClosed() && peers.isClosed()) {
        release(logs);
      }
    } finally {
      if (cause == null) {
        terminated.complete(null);
      } else {
        terminated.completeExceptionally(cause);
      }
    }
  }

  private static void release(GroupLogs logs) {
    try {
      logs.close();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "failed to close the data directory", e);
    }
  }
}
