package dev.balsa.internal.grpc;

import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.Member;
import dev.balsa.etcd.rpc.MemberListRequest;
import dev.balsa.etcd.rpc.MemberListResponse;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/** Adds the client URLs of the voters to the configured endpoints, which always remain. */
final class EndpointDiscovery {
  private static final Duration INTERVAL = Duration.ofSeconds(30);
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::");

  private final EtcdClient client;
  private final Executor afterInterval;
  private final List<InetSocketAddress> configured;
  private final boolean tls;

  EndpointDiscovery(
      EtcdClient client, ClientLoop loop, List<InetSocketAddress> configured, boolean tls) {
    this.afterInterval = loop.after(INTERVAL);
    this.client = client;
    this.configured = configured;
    this.tls = tls;
  }

  /** Applies a member list, and from then on reads a new one until the loop is closed. */
  void start(MemberListResponse members) {
    update(members);
    afterInterval.execute(this::refresh);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // After a failure, the endpoints stay as they are.
  private void refresh() {
    afterInterval.execute(this::refresh);
    client
        .callAsync(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance())
        .thenAccept(this::update);
  }

  private void update(MemberListResponse members) {
    List<InetSocketAddress> all = new ArrayList<>(configured);
    for (Member member : members.getMembersList()) {
      for (String text : member.getClientURLsList()) {
        EndpointUrl url = EndpointUrl.parse(text);
        if (!member.getIsLearner()
            && url != null
            && url.allows(tls)
            && !WILDCARDS.contains(url.address().getHostString())) {
          all.add(url.address());
        }
      }
    }
    client.setEndpoints(all);
  }
}
