package dev.balsa.cli.etcd;

import dev.balsa.Balsa;
import dev.balsa.Cluster;
import dev.balsa.cli.Failure;
import dev.balsa.cli.Faq;
import dev.balsa.cli.member.MemberRun;
import dev.balsa.lab.mirror.CommandText;
import dev.balsa.net.Security;
import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RaftNode;
import dev.balsa.server.ServerSettings;
import dev.balsa.server.cluster.MemberUrl;
import dev.balsa.server.events.EventHub;
import dev.balsa.server.process.ExitCode;
import dev.balsa.server.process.MemberProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Starts a member and its ports as etcd's flags say. */
final class EtcdMember {
  private static final long RETRY_MILLIS = 50;

  private EtcdMember() {}

  /** Starts all of it, or nothing. Wrong flags are refused before the member is created. */
  static MemberProcess start(Flags flags) throws IOException {
    MemberIdentity.refuseDirectoryOfEtcd(flags.dataDirectory());
    ServerSettings settings = FlagSettings.server(flags);
    List<MemberUrl> clientUrls =
        Stream.of(Flag.LISTEN_CLIENT_URLS, Flag.LISTEN_CLIENT_HTTP_URLS)
            .flatMap(flag -> flags.urls(flag).stream())
            .distinct()
            .toList();
    Map<MemberUrl, Security> clients = TlsFlags.CLIENT.security(flags, clientUrls, EtcdLog::warn);
    List<MemberUrl> metricsUrls = flags.urls(Flag.LISTEN_METRICS_URLS);
    if (clientUrls.size() > 1 || metricsUrls.stream().anyMatch(MemberUrl::isTls)) {
      EtcdLog.warn("only the first client URL, and no https URL for metrics, is listened on");
    }
    List<MemberUrl> peerUrls = flags.urls(Flag.LISTEN_PEER_URLS);
    Security peers = peerSecurity(flags, peerUrls);
    MemberIdentity identity = MemberIdentity.of(flags);
    Cluster cluster = identity.cluster(flags);
    cluster =
        peers instanceof Security.Tls tls ? cluster.tls(tls.files()) : cluster.unsafeWithoutTls();
    EventHub events = new EventHub(identity.number(), CommandText::json);
    MemberUrl url = clientUrls.getFirst();
    MemberProcess process = null;
    try {
      process =
          MemberProcess.start(
              cluster,
              identity.number(),
              events,
              url.resolve(),
              settings,
              Objects.requireNonNull(clients.get(url)));
      for (MemberUrl each : metricsUrls) {
        url = each;
        if (!each.isTls()) {
          process.server().listenForMetrics(each.resolve());
        }
      }
      for (MemberUrl each : peerUrls.subList(1, peerUrls.size())) {
        process.member().transport().listen(each.resolve());
      }
    } catch (IOException | RuntimeException e) {
      if (process != null) {
        process.close();
      }
      if (e instanceof UncheckedIOException
          && !(e.getCause() instanceof CertificateFilesException)) {
        throw new Failure(
            ExitCode.ADDRESS_BUSY,
            Faq.ADDRESS_BUSY,
            "Cannot listen on "
                + url
                + ": "
                + MemberRun.reason(e)
                + ". Choose another URL, or stop the process that has it.",
            e);
      }
      throw e;
    }
    EtcdLog.info(description(flags, process.member()));
    return process;
  }

  private static String description(Flags flags, Balsa member) {
    long id = member.identity().memberId();
    return ("%s is member %d (%x in etcdctl) of cluster %s; clients at %s, members at %s,"
            + " data in %s, quota %,d bytes, pid %d")
        .formatted(
            flags.text(Flag.NAME),
            id,
            id,
            member.clusterName(),
            flags.text(Flag.LISTEN_CLIENT_URLS),
            flags.text(Flag.LISTEN_PEER_URLS),
            flags.dataDirectory().toAbsolutePath().normalize(),
            member.memberSettings().store().storeBytesMax(),
            ProcessHandle.current().pid());
  }

  private static Security peerSecurity(Flags flags, List<MemberUrl> urls) throws IOException {
    Set<Security> kinds = Set.copyOf(TlsFlags.PEER.security(flags, urls, EtcdLog::warn).values());
    if (kinds.size() > 1) {
      throw new IllegalArgumentException(
          "--listen-peer-urls mixes http and https; all members use TLS, or none");
    }
    return kinds.iterator().next();
  }

  /**
   * Waits until a linearizable read has worked.
   *
   * @return false if the member has stopped before
   */
  static boolean awaitReady(MemberProcess process) throws InterruptedException {
    RaftNode node = process.member().raftNode();
    String complaint = "";
    while (node.status().phase() == NodeStatus.Phase.RUNNING) {
      try {
        node.read(() -> true).get();
        return true;
      } catch (ExecutionException failed) {
        String reason = MemberRun.reason(failed);
        if (!reason.equals(complaint)) {
          complaint = reason;
          EtcdLog.info("waiting for the cluster: " + reason);
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
    return false;
  }
}
