package dev.balsa.lab.faults;

import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.faults.ChildProcess;
import dev.balsa.server.client.ClientSettings;
import dev.balsa.server.client.GatewayClient;
import dev.balsa.server.client.GrpcClient;
import dev.balsa.server.client.GrpcFailure;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** Three members as processes, with a {@link PeerProxy} in front of each. Members count from 1. */
final class EtcdProcesses implements AutoCloseable {
  static final List<Integer> MEMBERS = List.of(1, 2, 3);

  /**
   * Below the ports that systems give to outgoing connections, which could take that of a dead
   * member.
   */
  private static final int PORT_MIN = 26_100;

  private static final int PORT_MAX = 27_000;

  private record Ports(int client, int peer, int proxy) {}

  private record Link(long from, long to) {}

  private final List<String> command;
  private final Path folder;
  private final List<Ports> ports = new ArrayList<>();
  private final List<PeerProxy> proxies = new ArrayList<>();
  private final List<GrpcClient> clients = new ArrayList<>();
  private final Map<Integer, ChildProcess> running = new ConcurrentHashMap<>();
  private final Set<Link> cut = ConcurrentHashMap.newKeySet();
  private final Thread killAtExit = new Thread(() -> running.values().forEach(ChildProcess::kill));
  private int nextPort = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX - 100);

  /**
   * Chooses ports; {@link #heal} starts the members.
   *
   * @param command starts a member when etcd's flags follow it
   * @param folder for their data and output
   */
  EtcdProcesses(List<String> command, Path folder) throws IOException {
    this.command = command;
    this.folder = folder;
    for (int member : MEMBERS) {
      try (ServerSocket client = bind();
          ServerSocket peer = bind()) {
        ServerSocket proxy = bind();
        ports.add(new Ports(client.getLocalPort(), peer.getLocalPort(), proxy.getLocalPort()));
        proxies.add(
            new PeerProxy(
                proxy,
                member,
                peer.getLocalPort(),
                (from, to) -> cut.contains(new Link(from, to))));
        clients.add(new GrpcClient(address(member), null));
      }
    }
    Runtime.getRuntime().addShutdownHook(killAtExit);
  }

  private ServerSocket bind() throws IOException {
    while (true) {
      try {
        return new ServerSocket(nextPort++, 0, InetAddress.getLoopbackAddress());
      } catch (BindException busy) {
        if (nextPort >= PORT_MAX) {
          throw busy;
        }
      }
    }
  }

  private InetSocketAddress address(int member) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(member - 1).client());
  }

  GrpcClient client(int member) {
    return clients.get(member - 1);
  }

  GrpcClient anyClient(RandomGenerator random) {
    return clients.get(random.nextInt(clients.size()));
  }

  /** The member that says it leads, if one does. */
  OptionalInt leader() {
    for (int member : MEMBERS) {
      try {
        StatusResponse status =
            client(member)
                .call(
                    "etcdserverpb.Maintenance/Status",
                    StatusRequest.getDefaultInstance(),
                    StatusResponse.getDefaultInstance(),
                    Duration.ofSeconds(1));
        if (status.getLeader() == status.getHeader().getMemberId()) {
          return OptionalInt.of(member);
        }
      } catch (RuntimeException e) {
        if (!GrpcFailure.of(e).isTransient()) {
          throw e;
        }
      }
    }
    return OptionalInt.empty();
  }

  /** Lets a member take a snapshot, so that its next start reads one. */
  void snapshot(int member) {
    try (GatewayClient client =
        new GatewayClient(List.of(address(member)), ClientSettings.STANDARD)) {
      client.takeSnapshot();
    }
  }

  void kill(List<Integer> members) throws IOException, InterruptedException {
    requireAlive();
    members.forEach(member -> process(member).kill());
    for (int member : members) {
      process(member).awaitExit();
      running.remove(member);
    }
  }

  ChildProcess process(int member) {
    return Objects.requireNonNull(running.get(member));
  }

  /** Holds back the bytes between two members. Clients still reach both. */
  void cut(int one, int other) {
    cut.add(new Link(one, other));
    cut.add(new Link(other, one));
  }

  /**
   * Ends all faults: starts the members that do not run, resumes paused ones, and mends all links.
   */
  void heal() throws IOException {
    cut.clear();
    for (int member : MEMBERS) {
      if (!running.containsKey(member)) {
        File output = output(member).toFile();
        running.put(
            member,
            new ChildProcess(
                new ProcessBuilder(commandOf(member))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output))));
      } else if (process(member).isPaused()) {
        process(member).resume();
      }
    }
  }

  /** Throws if a member has ended without being killed. */
  void requireAlive() throws IOException {
    for (int member : running.keySet()) {
      ChildProcess each = process(member);
      if (!each.isAlive()) {
        throw new IOException(
            "member %s has ended by itself with code %s; see %s"
                .formatted(member, each.exitCode(), output(member)));
      }
    }
  }

  private Path output(long member) {
    return folder.resolve("m" + member + ".log");
  }

  private List<String> commandOf(int member) {
    Ports own = ports.get(member - 1);
    List<String> all =
        MEMBERS.stream().map(each -> "m" + each + "=" + url(ports.get(each - 1).proxy())).toList();
    List<String> line = new ArrayList<>(command);
    line.add("--name=m" + member);
    line.add("--data-dir=" + folder.resolve("m" + member));
    line.add("--listen-client-urls=" + url(own.client()));
    line.add("--advertise-client-urls=" + url(own.client()));
    line.add("--listen-peer-urls=" + url(own.peer()));
    line.add("--initial-advertise-peer-urls=" + url(own.proxy()));
    line.add("--initial-cluster=" + String.join(",", all));
    return line;
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  @Override
  public void close() throws IOException {
    clients.forEach(GrpcClient::close);
    running.values().forEach(process -> process.stop(Duration.ZERO));
    Runtime.getRuntime().removeShutdownHook(killAtExit);
    for (PeerProxy proxy : proxies) {
      proxy.close();
    }
  }
}
