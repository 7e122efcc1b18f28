package dev.balsa.cli.etcd;

import dev.balsa.server.client.GrpcClient;
import java.util.Objects;
import java.time.Duration;
import java.net.Socket;
import java.io.IOException;
import java.util.List;
import java.net.InetAddress;
import com.google.protobuf.ByteString;
import dev.balsa.server.process.MemberProcess;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import java.util.stream.IntStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.nio.charset.StandardCharsets;
import static org.assertj.core.api.Assertions.assertThat;
import dev.balsa.etcd.rpc.Member;
import dev.balsa.etcd.rpc.MemberListRequest;
import dev.balsa.etcd.rpc.MemberListResponse;
import dev.balsa.etcd.rpc.MemberAddRequest;
import dev.balsa.etcd.rpc.MemberAddResponse;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.PutResponse;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;

import com.google.protobuf.Message;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import dev.balsa.cli.Fixture;
/** A member in this process that is started with etcd's flags, and a client of it. */
final class EtcdFixture implements AutoCloseable {
  final String name;
  final int clientPort;
  final int peerPort;
  String peerScheme = "http";
  Path directory;
  private @Nullable Running running;

  private record Running(Flags flags, MemberProcess process, GrpcClient client) {}

  private EtcdFixture(String name, Path folder, List<Integer> ports) {
    this.name = name;
    this.directory = folder.resolve(name);
    this.clientPort = ports.get(0);
    this.peerPort = ports.get(1);
  }

  /** Members m0, m1 and so on, which do not run yet. */
  static List<EtcdFixture> of(Path folder, int count) throws IOException {
    List<Integer> ports = Fixture.freePorts(2 * count);
    return IntStream.range(0, count).mapToObj(i -> new EtcdFixture("m" + i, folder, ports.subList(2 * i, 2 * i + 2))).toList();
  }

  static String initialCluster(EtcdFixture... members) {
    return Stream.of(members).map(each -> each.name + "=" + each.peerUrl()).collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  String peerUrl() { return peerScheme + "://127.0.0.1:" + peerPort; }

  String clientUrl() { return "http://127.0.0.1:" + clientPort; }

  List<String> arguments(String... more) {
    return Stream.concat(Stream.of("--name=" + name, "--data-dir=" + directory, "--listen-client-urls=" + clientUrl(), "--listen-peer-urls=" + peerUrl(), "--initial-advertise-peer-urls=" + peerUrl()), Stream.of(more)).toList();
  }

  EtcdFixture start(String... more) throws Exception {
    Flags flags = Flags.of(arguments(more), Map.of());
    running = new Running(flags, EtcdMember.start(flags), new GrpcClient(new InetSocketAddress("127.0.0.1", clientPort), null));
    return this;
  }

  void ready() throws InterruptedException {
    assertThat(EtcdMember.awaitReady(running().process(), running().flags())).isTrue();
  }

  private Running running() { return Objects.requireNonNull(running); }

  <A extends Message> A call(String method, Message.Builder request, A answer) {
    return running().client().call("etcdserverpb." + method, request.build(), answer, Duration.ofSeconds(60));
  }

  StatusResponse status() { return call("Maintenance/Status", StatusRequest.newBuilder(), StatusResponse.getDefaultInstance()); }

  long id() { return running().process().member().identity().memberId(); }

  List<Member> members() { return call("Cluster/MemberList", MemberListRequest.newBuilder().setLinearizable(true), MemberListResponse.getDefaultInstance()).getMembersList(); }

  Member add(String url, boolean isLearner) { return call("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(isLearner), MemberAddResponse.getDefaultInstance()).getMember(); }

  void put(String key, String value) { call("KV/Put", PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value)), PutResponse.getDefaultInstance()); }

  String get(String key) { return call("KV/Range", RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)), RangeResponse.getDefaultInstance()).getKvs(0).getValue().toStringUtf8(); }

  /** The whole answer to a request such as {@code GET /health}. */
  String http(String request, String... headers) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPort)) {
      String head = request + " HTTP/1.0\r\n" + Stream.of(headers).map(each -> each + "\r\n").collect(Collectors.joining()) + "\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() {
    if (running != null) {
      running.client().close();
      running.process().close();
      running = null;
    }
  }
}
