package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.cli.Run;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.Member;
import dev.balsa.etcd.rpc.MemberAddRequest;
import dev.balsa.etcd.rpc.MemberListRequest;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.server.Server;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An in-process member that is started with etcd's flags, and a client for it. */
final class EtcdFixture implements AutoCloseable {
  static final Duration TIMEOUT = Await.TIMEOUT;

  final String name;
  final int clientPort;
  final int peerPort;
  String peerScheme = "http";
  Path directory;
  private @Nullable Running running;

  private record Running(Server server, EtcdClient client) {}

  private EtcdFixture(String name, Path directory, List<Integer> ports) {
    this.name = name;
    this.directory = directory.resolve(name);
    this.clientPort = ports.get(0);
    this.peerPort = ports.get(1);
  }

  /** Creates members m0, m1 and so on without starting them. */
  static List<EtcdFixture> of(Path directory, int count) {
    List<Integer> ports = Ports.reserve(2 * count);
    return IntStream.range(0, count)
        .mapToObj(i -> new EtcdFixture("m" + i, directory, ports.subList(2 * i, 2 * i + 2)))
        .toList();
  }

  static String initialCluster(EtcdFixture... members) {
    return Stream.of(members)
        .map(each -> each.name + "=" + each.peerUrl())
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  String peerUrl() {
    return peerScheme + "://127.0.0.1:" + peerPort;
  }

  String clientUrl() {
    return "http://127.0.0.1:" + clientPort;
  }

  List<String> arguments(String... more) {
    return Stream.concat(
            Stream.of(
                "--name=" + name,
                "--election-timeout=" + InProcessMember.ELECTION_MILLIS,
                "--data-dir=" + directory,
                "--listen-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl(),
                "--initial-advertise-peer-urls=" + peerUrl()),
            Stream.of(more))
        .toList();
  }

  EtcdFixture start(String... more) throws Exception {
    return start(arguments(more));
  }

  EtcdFixture start(List<String> arguments) throws Exception {
    Flags flags = Flags.of(arguments, Map.of());
    running =
        new Running(
            Server.start(ServerFlags.config(flags)),
            new EtcdClient(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort),
                ClientSettings.DEFAULT.withConnectTimeout(Await.LONG_TIMEOUT)));
    return this;
  }

  void ready() throws InterruptedException {
    assertThat(running().server().awaitReady()).isTrue();
  }

  /** Waits until the member stops, and returns the reason. */
  Throwable failure() {
    return Await.failure(running().server().member().terminated());
  }

  private Running running() {
    return Objects.requireNonNull(running);
  }

  EmbeddedMember member() {
    return running().server().member();
  }

  EtcdClient grpc() {
    return running().client();
  }

  StatusResponse status() {
    return grpc().call(Rpc.STATUS, StatusRequest.getDefaultInstance(), TIMEOUT);
  }

  long id() {
    return status().getHeader().getMemberId();
  }

  List<Member> members() {
    return grpc()
        .call(
            Rpc.MEMBER_LIST, MemberListRequest.newBuilder().setLinearizable(true).build(), TIMEOUT)
        .getMembersList();
  }

  Member add(String url, boolean isLearner) {
    return grpc()
        .call(
            Rpc.MEMBER_ADD,
            MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(isLearner).build(),
            TIMEOUT)
        .getMember();
  }

  void put(String key, String value) {
    run("put", key, value);
  }

  String get(String key) {
    return run("get", key).strip();
  }

  private String run(String... command) {
    Run run =
        Run.client(
            Stream.concat(Stream.of(command), Stream.of("--endpoints=127.0.0.1:" + clientPort))
                .toArray(String[]::new));
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  /** Returns the raw response to a request such as {@code GET /health}. */
  String http(String request, String... headers) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPort)) {
      String head =
          request
              + " HTTP/1.0\r\n"
              + Stream.of(headers).map(each -> each + "\r\n").collect(Collectors.joining())
              + "\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() {
    if (running != null) {
      running.client().close();
      running.server().close();
      running = null;
    }
  }
}
