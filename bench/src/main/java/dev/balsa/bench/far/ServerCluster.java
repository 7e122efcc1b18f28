package dev.balsa.bench.far;

import com.google.protobuf.ByteString;
import dev.balsa.bench.framework.BenchClients;
import dev.balsa.bench.framework.KvRequests;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import dev.balsa.faults.PortBlock;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/** Processes of etcd or {@code balsa etcd}, each of which advertises its proxy as its peer URL. */
final class ServerCluster implements Cluster {
  private final PortBlock ports = PortBlock.claim();
  private final LocalCluster processes;
  private final BenchClients connections;
  private final Map<Integer, EtcdClient> clients = new HashMap<>();

  /** Starts the members, without waiting for them. */
  ServerCluster(List<String> program, Environment environment, Path directory) throws IOException {
    Files.createDirectories(directory);
    List<LocalMember> members = environment.members(SIZE, ports, directory);
    processes = LocalCluster.of(members, MemberCommand.etcd(program, "--log-level=error"));
    connections = new BenchClients(processes);
    processes.startAll();
  }

  @Override
  public int awaitLeader() throws IOException, InterruptedException {
    return (int) processes.awaitLeader();
  }

  @Override
  public CompletableFuture<?> put(int member, int key, int bytes) {
    byte[] value = new byte[bytes];
    ThreadLocalRandom.current().nextBytes(value);
    return client(member)
        .callAsync(Rpc.PUT, KvRequests.put("k" + key, ByteString.copyFrom(value)).build());
  }

  @Override
  public CompletableFuture<?> read(int member, int key) {
    RangeRequest read =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + key)).build();
    return client(member).callAsync(Rpc.RANGE, read).thenApply(response -> response.getKvs(0));
  }

  private synchronized EtcdClient client(int member) {
    return clients.computeIfAbsent(member, connections::open);
  }

  @Override
  public synchronized void stop(int member) throws IOException, InterruptedException {
    clients.remove(member);
    processes.kill(member);
  }

  @Override
  public void start(int member) throws IOException, InterruptedException {
    processes.start(member);
    LocalMember started = processes.member(member);
    processes.await("member " + member + " listens", () -> listens(started.peerPort()));
  }

  private static boolean listens(int port) {
    try (var _ = new Socket(Environment.LOOPBACK, port)) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  @Override
  public long snapshotsTaken(int member) throws IOException {
    return metric(member, "balsa_snapshots_taken_total|etcd_snap_fsync_duration_seconds_count");
  }

  @Override
  public boolean receivedSnapshot(int member) throws IOException {
    String names = "balsa_snapshot_bytes_received_total|etcd_network_snapshot_receive_success";
    return metric(member, names) > 0;
  }

  /** Returns the sum of all series whose name matches a regular expression. */
  private long metric(int member, String names) throws IOException {
    URI uri = URI.create("http://" + processes.member(member).endpoint() + "/metrics");
    try (InputStream in = uri.toURL().openStream()) {
      return Pattern.compile("(?m)^(?:" + names + ")(?:\\{.*})? (\\S+)$")
          .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
          .results()
          .mapToLong(match -> Math.round(Double.parseDouble(match.group(1))))
          .sum();
    }
  }

  @Override
  public void close() throws IOException {
    try (ports;
        processes) {
      connections.close();
    }
  }
}
