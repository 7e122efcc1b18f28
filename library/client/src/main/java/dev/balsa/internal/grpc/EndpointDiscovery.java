package dev.balsa.internal.grpc;

import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.Member;
import dev.balsa.etcd.rpc.MemberListRequest;
import dev.balsa.etcd.rpc.MemberListResponse;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Adds the client URLs of the voters to the configured endpoints, which always remain. */
final class EndpointDiscovery implements AutoCloseable {
  private static final int INTERVAL_SECONDS = 30;
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::");
  private static final Executor AFTER_INTERVAL =
      CompletableFuture.delayedExecutor(INTERVAL_SECONDS, TimeUnit.SECONDS, Runnable::run);

  private final EtcdClient client;
  private final List<InetSocketAddress> configured;
  private final boolean tls;
  private volatile boolean closed;

  EndpointDiscovery(EtcdClient client, List<InetSocketAddress> configured, boolean tls) {
    this.client = client;
    this.configured = configured;
    this.tls = tls;
  }

  /** Applies a member list, and from then on reads a new one periodically. */
  void start(MemberListResponse members) {
    update(members);
    AFTER_INTERVAL.execute(this::refresh);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // After a failure, the endpoints stay as they are.
  private void refresh() {
    if (!closed) {
      AFTER_INTERVAL.execute(this::refresh);
      client
          .callAsync(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance())
          .thenAccept(this::update);
    }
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

  @Override
  public void close() {
    closed = true;
  }
}
