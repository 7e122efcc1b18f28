package dev.balsa.cli.server;

import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * Opens a watch on the member's own port to preload the gRPC classes. Clients often write through
 * one member without waiting for another member to create their watch, and a cold member would lose
 * that race.
 */
public final class WarmUp {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private WarmUp() {}

  /**
   * Starts the warm-up in the background. Skipped with TLS, because the member has no client
   * certificate.
   */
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
    } catch (RuntimeException rejected) {
      // Learners and stopping members reject watches, but the classes are loaded anyway.
    }
  }
}
