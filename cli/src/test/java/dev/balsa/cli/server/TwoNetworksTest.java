package dev.balsa.cli.server;

import static dev.balsa.cli.server.EtcdFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.cli.Run;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.MemberAddRequest;
import dev.balsa.net.Security;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each member advertises two peer URLs, of which the first cannot be reached. */
@SystemTest
class TwoNetworksTest {
  private static final String EXISTING = "--initial-cluster-state=existing";

  @TempDir Path directory;
  private final Map<EtcdFixture, List<String>> urls = new HashMap<>();
  private final List<Closeable> sockets = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    urls.keySet().forEach(EtcdFixture::close);
    for (Closeable socket : sockets) {
      socket.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clusterFormsGrowsAndRestarts(boolean drops) throws Exception {
    List<EtcdFixture> all = members(3, drops);
    EtcdFixture a = all.get(0);
    EtcdFixture b = all.get(1);
    EtcdFixture c = all.get(2);
    start(a, List.of(a, b));
    start(b, List.of(a, b)).ready();
    a.ready();
    a.put("k", "v");

    EtcdFixture follower = a.status().getLeader() == a.id() ? b : a;
    assertThatThrownBy(() -> add(follower, List.of(c.peerUrl(), b.peerUrl())))
        .hasMessageEndingWith("Peer URLs already exists");
    long added = add(follower, urls(c));
    start(c, all, EXISTING).ready();
    assertThat(c.id()).isEqualTo(added);
    assertThat(c.members())
        .<List<String>>map(each -> List.copyOf(each.getPeerURLsList()))
        .containsExactlyInAnyOrder(urls(a), urls(b), urls(c));

    all.forEach(EtcdFixture::close);
    start(b, List.of(b));
    start(c, List.of(c)).ready();
    assertThat(c.get("k")).isEqualTo("v");
    assertThat(Run.client("explain", "--endpoints=127.0.0.1:" + c.clientPort).out())
        .contains("This is member m2 (%x).".formatted(added));
  }

  @Test
  void memberWithoutDataFindsItsCluster() throws Exception {
    List<EtcdFixture> all = members(3, false);
    for (EtcdFixture member : all) {
      start(member, all);
    }
    for (EtcdFixture member : all) {
      member.ready();
    }
    EtcdFixture lost = all.getLast();
    lost.put("k", "v");
    // A linearizable read, after which both have applied the name that the lost member published.
    all.forEach(EtcdFixture::members);
    lost.close();
    lost.directory = directory.resolve("empty");
    assertThatThrownBy(() -> start(lost, all)).hasMessageContaining("already been bootstrapped");
    MemberIdentity former =
        MemberIdentity.of(
            Flags.of(arguments(lost, all, "--rejoin"), Map.of()), new Security.LoopbackOnly());
    assertThat(former.joins()).isTrue();
    assertThat(former.number()).isEqualTo(3);
    assertThat(former.members()).allMatch(member -> member.alternates().size() == 1);
  }

  @Test
  void rejectsUrlsThatDoNotFitInTheConfiguration() throws Exception {
    List<EtcdFixture> alone = members(1, false);
    EtcdFixture a = start(alone.getFirst(), alone);
    a.ready();
    String url = "http://" + "a".repeat(200);
    assertThatThrownBy(() -> add(a, List.of(url + ":1", url + ":2")))
        .hasMessageEndingWith("given member URLs are invalid");
  }

  private List<EtcdFixture> members(int count, boolean drops) throws IOException {
    List<EtcdFixture> all = EtcdFixture.of(directory, count);
    for (EtcdFixture member : all) {
      int down = drops ? droppingPort() : Ports.reserve();
      urls.put(member, List.of("http://127.0.0.1:" + down, member.peerUrl()));
    }
    return all;
  }

  /** Returns a port whose backlog is full, so that the kernel ignores attempts to connect. */
  private int droppingPort() throws IOException {
    ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    sockets.add(port);
    while (true) {
      Socket socket = new Socket();
      sockets.add(socket);
      try {
        socket.connect(port.getLocalSocketAddress(), 200);
      } catch (SocketTimeoutException full) {
        return port.getLocalPort();
      }
    }
  }

  private List<String> urls(EtcdFixture member) {
    return Objects.requireNonNull(urls.get(member));
  }

  private EtcdFixture start(EtcdFixture member, List<EtcdFixture> cluster, String... more)
      throws Exception {
    return member.start(arguments(member, cluster, more));
  }

  private List<String> arguments(EtcdFixture member, List<EtcdFixture> cluster, String... more) {
    List<String> flags = new ArrayList<>(member.arguments(more));
    flags.add("--initial-advertise-peer-urls=" + String.join(",", urls(member)));
    flags.add(
        cluster.stream()
            .flatMap(each -> urls(each).stream().map(url -> each.name + "=" + url))
            .collect(Collectors.joining(",", "--initial-cluster=", "")));
    return flags;
  }

  private static long add(EtcdFixture through, List<String> peerUrls) {
    MemberAddRequest request = MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).build();
    return through.grpc().call(Rpc.MEMBER_ADD, request, TIMEOUT).getMember().getID();
  }
}
