package dev.balsa.cli.server;

import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Opens one watch at the member's own port, so that no client pays for loading gRPC. Clients often
 * write through one member without waiting until another has created their watch, and a cold member
 * loses that race.
 */
public final class WarmUp {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private WarmUp() {}

  /** Runs beside the election. Does nothing with TLS: the member has no certificate of a client. */
  static void start(Flags flags, InetSocketAddress port) {
    if (!flags.urls(Flag.LISTEN_CLIENT_URLS).getFirst().isTls()) {
      Thread.ofPlatform().daemon().name("balsa-warm-up").start(() -> watch(port));
    }
  }

  /** Opens a watch at a plaintext port and waits for the first response. */
  public static void watch(InetSocketAddress port) {
    try (EtcdClient client = new EtcdClient(port);
        var watch = client.stream(Rpc.WATCH)) {
      watch.send(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.getDefaultInstance())
              .build());
      watch.next(TIMEOUT);
    } catch (RuntimeException refused) {
      // A learner refuses watches, and so does a member that stops. The classes are loaded anyway.
    }
  }
}
