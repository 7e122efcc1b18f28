package dev.balsa.cli.server;

import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.kv.CommandObserver;
import dev.balsa.kv.StoreLimits;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.Build;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.Server;
import dev.balsa.server.audit.AuditLog;
import dev.balsa.server.cluster.MemberNames;
import dev.balsa.server.rpc.EtcdIds;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reports a server's lifecycle to the log and to systemd. */
final class ServerProcess implements Server.Lifecycle {
  /** Test suites and scripts wait for this exact text. */
  private static final String READY = "ready to serve client requests";

  private static final @Nullable String NOTIFY_SOCKET = System.getenv("NOTIFY_SOCKET");
  private static final long AUDIT_FLUSH_MILLIS_MAX = 1000;
  private static final long SEARCH_INTERVAL_MILLIS = 500;

  /** Stops a member without data that has found the cluster to which it belongs. */
  static final class ClusterFoundException extends RuntimeException {
    final MemberIdentity identity;

    ClusterFoundException(MemberIdentity identity) {
      this.identity = identity;
    }
  }

  private final ExistingCluster peers;
  private final Flags flags;
  private final ServerLog log;
  private final MemberNames names;
  private volatile @Nullable CommandObserver observer;

  ServerProcess(Flags flags, ServerLog log, ExistingCluster peers, MemberNames names) {
    this.names = names;
    this.peers = peers;
    this.flags = flags;
    this.log = log;
  }

  @Override
  public void started(Server server) throws InterruptedException {
    ForceMarker.deleteIfFlagIsOff(flags);
    observer = server.member().store().observer();
    names.of(server.member().store());
    EtcdIds ids = new EtcdIds(server.member().identity().clusterId(), server.member().aliases());
    describe(server.member());
    Thread warmUp = Thread.ofPlatform().daemon().name("balsa-warm-up").start(server::warmUp);
    if (flags.isOn(Flag.REJOIN)) {
      searchForCluster(peers, server.member());
    }
    if (server.awaitReady()) {
      warmUp.join();
      if (server.member().raftNode().status().members().configuration().members().size() > 1) {
        // Bitnami's scripts wait for this text of etcd's, as proof of membership.
        log.announce("established TCP streaming connection with remote peer");
      }
      ServerLog.info(
          "the cluster is at level %d, and its ID is %016x"
              .formatted(
                  server.member().raftNode().level(), ids.clusterId(server.member().identity())));
      log.announce(READY);
      notifySystemd();
      if (Boolean.getBoolean("balsa.warmUp")) {
        Thread.ofPlatform().daemon().name("balsa-warm-up").start(server::compileRequestPath);
      }
    }
  }

  /**
   * Queries the peers for as long as the member is waiting to form a new cluster. They may have
   * been down when it started, and if their cluster was restored or recovered, their handshakes
   * take this member for one of another cluster.
   */
  static void searchForCluster(ExistingCluster peers, EmbeddedMember member)
      throws InterruptedException {
    RaftNode node = member.raftNode();
    while (isForming(node)) {
      Thread.sleep(SEARCH_INTERVAL_MILLIS);
      MemberIdentity former = peers.formerIdentity(member.identity());
      if (former != null && isForming(node)) {
        throw new ClusterFoundException(former);
      }
    }
  }

  private static boolean isForming(RaftNode node) {
    NodeStatus status = node.status();
    return status.phase() == NodeStatus.Phase.RUNNING
        && status.lastIndex() == 0
        && !status.members().configuration().isNone();
  }

  private void describe(EmbeddedMember member) {
    Build build = member.raftNode().settings().build();
    ServerLog.info(
        "running Balsa %s, whose highest cluster level is %d"
            .formatted(build.version(), build.highestLevel()));
    long id = member.identity().memberId();
    ServerLog.info(
        "this is member %s, whose number is %d; clients at %s, peers at %s, data in %s, pid %d"
            .formatted(
                MemberId.text(id),
                MemberId.number(id),
                flags.text(Flag.LISTEN_CLIENT_URLS),
                flags.text(Flag.LISTEN_PEER_URLS),
                flags.dataDirectory().toAbsolutePath().normalize(),
                ProcessHandle.current().pid()));
    StoreLimits store = member.memberSettings().store();
    ServerLog.info(
        "maximum heap is %,d MiB, store quota is %,d MiB, memory quota is %,d MiB"
            .formatted(
                Runtime.getRuntime().maxMemory() >> 20,
                store.storeBytesMax() >> 20,
                store.memoryQuotaBytes() >> 20));
  }

  private static void notifySystemd() {
    try {
      if (NOTIFY_SOCKET != null) {
        Systemd.notifyReady(NOTIFY_SOCKET);
      }
    } catch (IOException e) {
      ServerLog.warn("cannot notify systemd that this member is ready: " + e.getMessage());
    }
  }

  @Override
  public void stopping(boolean exiting) {
    if (exiting) {
      log.announce("received a signal; shutting down");
    }
  }

  @Override
  public void stopped(boolean exiting) {
    if (observer instanceof AuditLog audit) {
      audit.flush(AUDIT_FLUSH_MILLIS_MAX);
    }
    log.flush();
    if (exiting && NOTIFY_SOCKET != null) {
      System.out.close();
      System.err.close();
      try {
        Systemd.terminate();
      } catch (IOException e) {
        // The JVM exits with code 143 instead.
      }
    }
  }
}
