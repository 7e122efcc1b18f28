package dev.balsa.cli;

import dev.balsa.cli.client.Endpoints;
import dev.balsa.cli.server.Flags;
import dev.balsa.cli.server.ServerFlags;
import dev.balsa.cli.server.ServerLog;
import dev.balsa.cli.server.WarmUp;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveResponse;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.TxnResponse;
import dev.balsa.server.Server;
import dev.balsa.server.client.GrpcClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Starts a member in a temporary folder and asks it a little, while the build records which classes
 * that takes.
 */
public final class TrainingRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private TrainingRun() {}

  /** Takes no arguments, and listens on free ports of this machine only. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Main.commandLine("etcd").execute("etcd", "--version");
    Path folder = Files.createTempDirectory("balsa-training");
    Flags flags =
        Flags.of(
            List.of(
                "--data-dir=" + folder,
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:0"),
            Map.of());
    ServerLog.install(flags);
    try {
      serve(flags);
      // The second start reads a log and a snapshot.
      serve(flags);
    } finally {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }

  private static void serve(Flags flags) throws IOException, InterruptedException {
    try (Server server = Server.start(ServerFlags.config(flags));
        GrpcClient client = new GrpcClient(server.clientAddress(), null)) {
      server.awaitReady();
      server.member().raftNode().takeSnapshot().join();
      Main.commandLine("set")
          .execute("set", "--endpoints", Endpoints.text(server.clientAddress()), "key", "value");
      client.call(
          "etcdserverpb.KV/Txn",
          TxnRequest.getDefaultInstance(),
          TxnResponse.getDefaultInstance(),
          TIMEOUT);
      client.call(
          "etcdserverpb.Maintenance/Status",
          StatusRequest.getDefaultInstance(),
          StatusResponse.getDefaultInstance(),
          TIMEOUT);
      WarmUp.watch(server.clientAddress());
      keepAlive(client);
    }
  }

  private static void keepAlive(GrpcClient client) {
    try (var keepAlive =
        client.open(
            "etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance())) {

      keepAlive.send(LeaseKeepAliveRequest.getDefaultInstance());
      keepAlive.next(TIMEOUT);
    }
  }
}
