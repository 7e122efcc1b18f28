package dev.balsa.cli.etcd;

import dev.balsa.Balsa;
import dev.balsa.Cluster;
import dev.balsa.MemberSettings;
import dev.balsa.cli.member.MemberRun;
import dev.balsa.core.Configuration;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.MemberAttributesRequest;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.net.Security;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RaftNode;
import dev.balsa.server.cluster.MemberUrl;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.events.EventHub;
import dev.balsa.server.process.MemberProcess;
import dev.balsa.server.text.CommandText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** Starts a member and its ports as etcd's flags say. */
final class EtcdMember {
  private static final long RETRY_MILLIS = 50;

  private EtcdMember() {}

  /** Starts all of it, or nothing. Wrong flags are refused before the member is created. */
  static MemberProcess start(Flags flags) throws IOException, InterruptedException {
    MemberIdentity.refuseDirectoryOfEtcd(flags.dataDirectory());
    ServerSettings settings = FlagSettings.server(flags);
    MemberSettings limits = FlagSettings.member(flags);
    ClientUrls clients = ClientUrls.of(flags);
    List<MemberUrl> peerUrls = flags.urls(Flag.LISTEN_PEER_URLS);
    Security peers = peerSecurity(flags, peerUrls);
    TlsFlags.warnOfSharedAuthority(clients.security().values(), peers, EtcdLog::warn);
    MemberIdentity identity = MemberIdentity.of(flags, peers);
    Cluster cluster = identity.cluster(flags, peers).settings(limits);
    EventHub events = new EventHub(identity.number(), CommandText::summary);
    MemberProcess process =
        clients.listenFirst((address, security) ->
            MemberProcess.start(cluster, identity.number(), events, address, settings, security));
    try {
      clients.listenFurther(process.server());
      for (InetSocketAddress each :
          peerUrls.stream().map(MemberUrl::resolve).distinct().skip(1).toList()) {
        process.member().transport().listen(each);
      }
    } catch (IOException | RuntimeException e) {
      process.close();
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
    Security security = kinds.iterator().next();
    if (security instanceof Security.Tls tls) {
      // Unusable files are reported as such, and not as members that do not answer.
      TlsSockets.forMember(tls.files()).close();
    }
    return security;
  }

  /**
   * Waits until a linearizable read has worked, the name, URLs and quota of the member are
   * published, and a new voter has its vote.
   *
   * @return false if the member has stopped before
   */
  static boolean awaitReady(MemberProcess process, Flags flags) throws InterruptedException {
    RaftNode node = process.member().raftNode();
    String complaint = "";
    while (node.status().phase() == NodeStatus.Phase.RUNNING) {
      try {
        publish(process.member(), flags, node.read(process.member().store()::view).get());
        NodeStatus status = node.status();
        Configuration members = status.members().configuration();
        boolean hasPlace =
            members.votes(status.member()) || members.learners().contains(status.member());
        if (hasPlace && process.member().identity().formedId() != 0) {
          return true;
        }
      } catch (ExecutionException failed) {
        String reason = MemberRun.reason(failed);
        if (!reason.equals(complaint)) {
          complaint = reason;
          EtcdLog.info("waiting for the cluster: " + reason);
        }
      }
      Thread.sleep(RETRY_MILLIS);
    }
    return false;
  }

  /** After the first start only a client changes the peer URLs, as in etcd. */
  private static void publish(Balsa member, Flags flags, StoreView view)
      throws InterruptedException, ExecutionException {
    long id = member.identity().memberId();
    MemberAttributes old = view.members().get(id);
    Flag clients =
        flags.has(Flag.ADVERTISE_CLIENT_URLS)
            ? Flag.ADVERTISE_CLIENT_URLS
            : Flag.LISTEN_CLIENT_URLS;
    MemberAttributes own =
        new MemberAttributes(
            id,
            flags.text(Flag.NAME),
            old == null ? peerUrls(member, flags) : old.peerUrls(),
            flags.list(clients));
    // The limit on the requests of clients may be too small for these.
    StoreLimits limits =
        member.memberSettings().store().withCommandBytes(StoreLimits.STANDARD.commandBytesMax());
    long number = member.self().id();
    if (view.quotaBytes(number) != limits.storeBytesMax()) {
      var quota = new QuotaRequest(number, limits.storeBytesMax(), member.store().capacityBytes());
      member.raftNode().propose(Commands.encode(quota, limits)).get();
    }
    if (!own.equals(old)) {
      member.raftNode().propose(Commands.encode(new MemberAttributesRequest(own), limits)).get();
    }
  }

  /** A restore drops the published URLs, and the flag's default must not replace the address. */
  private static List<String> peerUrls(Balsa member, Flags flags) {
    String address =
        member.raftNode().status().members().configuration().address(member.identity().memberId());
    if (address.isEmpty() || flags.has(Flag.INITIAL_ADVERTISE_PEER_URLS)) {
      return flags.list(Flag.INITIAL_ADVERTISE_PEER_URLS);
    }
    boolean isTls = flags.urls(Flag.LISTEN_PEER_URLS).getFirst().isTls();
    return List.of((isTls ? "https://" : "http://") + address);
  }
}
