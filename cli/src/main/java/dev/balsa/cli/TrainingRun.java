package dev.balsa.cli;

import dev.balsa.cli.server.Flags;
import dev.balsa.cli.server.ServerFlags;
import dev.balsa.cli.server.ServerLog;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.faults.FileTrees;
import dev.balsa.net.HostPort;
import dev.balsa.server.Server;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help.Ansi;

/**
 * Starts a member in a temporary directory and sends it a few requests, so that the build can
 * record which classes are loaded.
 */
public final class TrainingRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private TrainingRun() {}

  /**
   * Runs the training on free loopback ports. With {@code --load}, also puts a cluster under load.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Main.commandLine("").execute("--help");
    Main.commandLine("etcd").execute("etcd", "--version");
    PrintWriter discarded = new PrintWriter(Writer.nullWriter());
    Main.run(new String[] {"etcd", "--version"}, discarded, discarded, Ansi.OFF);
    Path directory = Files.createTempDirectory("balsa-training");
    Flags flags =
        Flags.of(
            List.of(
                "--data-dir=" + directory,
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:0"),
            Map.of());
    ServerLog.install(flags);
    try {
      serve(flags);
      // The second start reads a log and a snapshot.
      serve(flags);
      if (List.of(args).contains("--load")) {
        new TrainingLoad().run(directory.resolve("cluster"));
      }
    } finally {
      FileTrees.delete(directory);
    }
  }

  private static void serve(Flags flags) throws IOException, InterruptedException {
    try (Server server = Server.start(ServerFlags.config(flags));
        EtcdClient client = new EtcdClient(server.clientAddress())) {
      server.awaitReady();
      server.member().raftNode().takeSnapshot().join();
      String endpoints = "--endpoints=" + HostPort.format(server.clientAddress());
      Main.commandLine("put").execute("put", endpoints, "key", "value");
      Main.commandLine("get").execute("get", endpoints, "key");
      Main.commandLine("status").execute("status", endpoints);
      client.call(Rpc.TXN, TxnRequest.getDefaultInstance(), TIMEOUT);
      client.call(Rpc.STATUS, StatusRequest.getDefaultInstance(), TIMEOUT);
      server.warmUp();
      keepAlive(client);
    }
  }

  private static void keepAlive(EtcdClient client) {
    try (var keepAlive = client.stream(Rpc.LEASE_KEEP_ALIVE)) {

      keepAlive.send(LeaseKeepAliveRequest.getDefaultInstance());
      keepAlive.next(TIMEOUT);
    }
  }
}
