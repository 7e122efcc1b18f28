package dev.balsa.etcd.client;

import static dev.balsa.etcd.client.ScriptedServer.OK;
import static dev.balsa.etcd.client.ScriptedServer.SILENCE;
import static dev.balsa.etcd.client.ScriptedServer.fail;
import static dev.balsa.etcd.client.ScriptedServer.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.Message;
import dev.balsa.etcd.client.ClientException.NotDone;
import dev.balsa.etcd.client.ClientException.Unknown;
import dev.balsa.etcd.client.ScriptedServer.Step;
import dev.balsa.etcd.rpc.AuthenticateResponse;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.testing.Await;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SingleConnectionTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final PutRequest PUT = PutRequest.getDefaultInstance();
  private static final Step EXPIRED = fail(Status.UNAUTHENTICATED, "invalid auth token");

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<Runnable> timers = new CopyOnWriteArrayList<>();
  private final List<ServerCall<Message, Message>> held = new CopyOnWriteArrayList<>();
  private final Step hold = held::add;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  @Test
  void staysWithOneRandomEndpoint() throws IOException {
    ScriptedServer one = server(OK);
    ScriptedServer other = server(OK);
    Await.until(
        "each endpoint has been chosen",
        () -> {
          EtcdClient client = client(one.address(), other.address());
          client.call(Rpc.PUT, PUT);
          client.call(Rpc.PUT, PUT);
          assertThat(one.calls.size()).isEven();
          return !one.calls.isEmpty() && !other.calls.isEmpty();
        });
  }

  @Test
  void leavesAMemberWithoutLeaderButLetsItsCallsFinish() throws Exception {
    ScriptedServer first = server(hold, SILENCE, fail(Status.UNAVAILABLE, "etcdserver: no leader"));
    ScriptedServer second = server(OK);
    EtcdClient client = client(first.address());
    var slow = client.callAsync(Rpc.PUT, PUT);
    client.setEndpoints(List.of(first.address(), second.address()));
    Await.until("the write arrives", () -> held.size() == 1);
    CompletableFuture<Void> watch = watch(client, first);

    assertThatExceptionOfType(Unknown.class).isThrownBy(() -> client.call(Rpc.PUT, PUT));
    assertThat(Await.failure(watch)).isInstanceOf(NotDone.class);
    assertThat(second.calls).isEmpty();
    client.call(Rpc.PUT, PUT);
    assertThat(second.calls).hasSize(1);
    OK.handle(held.getFirst());
    Await.result(slow);
  }

  @Test
  void streamOutlivesTheGrpcContextOfTheCallingThread() throws Exception {
    ScriptedServer server = server(hold);
    EtcdClient client = client(server.address());
    CompletableFuture<Void> watch;
    try (Context.CancellableContext request = Context.current().withCancellation()) {
      watch = request.call(() -> watch(client, server));
    }
    Await.until("the watch arrives", () -> held.size() == 1);
    held.getFirst().close(Status.DATA_LOSS.withDescription("ended by the server"), new Metadata());
    assertThat(Await.failure(watch)).hasMessageContaining("ended by the server");
  }

  @Test
  void failsOverOnGoAway() throws IOException {
    ScriptedServer first = server(SILENCE);
    ScriptedServer second = server(OK);
    EtcdClient client = client(first.address());
    CompletableFuture<Void> watch = watch(client, first);
    client.setEndpoints(List.of(first.address(), second.address()));
    first.goAway();
    assertThat(Await.failure(watch)).hasMessageContaining("the connection is being replaced");
    client.call(Rpc.PUT, PUT);
    assertThat(second.calls).hasSize(1);
  }

  @Test
  void failsOverOnRequestAndVisitsEveryEndpoint() throws IOException {
    List<ScriptedServer> servers = List.of(server(hold), server(hold), server(hold));
    EtcdClient client =
        client(servers.stream().map(ScriptedServer::address).toArray(InetSocketAddress[]::new));
    for (int i = 1; i <= servers.size(); i++) {
      int sent = i;
      var put = client.callAsync(Rpc.PUT, PUT);
      Await.until("the write arrives", () -> held.size() == sent);
      client.failOver();
      assertThat(Await.failure(put))
          .isInstanceOf(Unknown.class)
          .hasMessageContaining("the client abandoned the connection");
    }
    assertThat(servers).allMatch(server -> server.calls.size() == 1);
  }

  @Test
  void abandonsAConnectionWithoutHandshake() throws IOException {
    try (var frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var address = (InetSocketAddress) frozen.getLocalSocketAddress();
      EtcdClient client = client(address);
      var put = client.callAsync(Rpc.PUT, PUT);
      client.setEndpoints(List.of(address, server(OK).address()));
      timers.getFirst().run();
      assertThat(Await.failure(put))
          .isInstanceOf(NotDone.class)
          .hasMessageEndingWith("timed out while connecting");
      client.call(Rpc.PUT, PUT);
    }
  }

  @Test
  void keepsAnEstablishedConnectionAfterTheConnectTimeout() throws Exception {
    ScriptedServer server = server(hold);
    var put = client(server.address()).callAsync(Rpc.PUT, PUT);
    Await.until("the write arrives", () -> held.size() == 1);
    timers.getFirst().run();
    OK.handle(held.getFirst());
    Await.result(put);
  }

  @Test
  void reportsUnknownHostsWithUnderscores() {
    EtcdClient client = client(InetSocketAddress.createUnresolved("etcd_1.invalid", 1));
    assertThatExceptionOfType(NotDone.class)
        .isThrownBy(() -> client.call(Rpc.PUT, PUT))
        .withMessage("etcd_1.invalid:1: unknown host");
  }

  @Test
  void concurrentCallsShareOneLogin() throws Exception {
    ScriptedServer server = server(token("a"), hold, hold, hold, OK);
    EtcdClient client = client(server.address());
    client.login("ann", "secret");
    var puts = List.of(client.callAsync(Rpc.PUT, PUT), client.callAsync(Rpc.PUT, PUT));
    Await.until("both writes arrive", () -> held.size() == 2);
    List.copyOf(held).forEach(EXPIRED::handle);
    Await.until("the login arrives", () -> held.size() == 3);
    token("b").handle(held.getLast());
    for (var put : puts) {
      Await.result(put);
    }
    assertThat(tokens(server)).containsExactly(null, "a", "a", null, "b", "b");
  }

  @Test
  void renewsTheTokenOfARejectedStream() throws IOException {
    ScriptedServer server = server(token("a"), EXPIRED, token("b"), SILENCE);
    EtcdClient client = client(server.address());
    client.login("ann", "secret");
    assertThat(Await.failure(watch(client, server))).isInstanceOf(NotDone.class);
    assertThat(watch(client, server)).isNotDone();
    assertThat(tokens(server)).containsExactly(null, "a", null, "b");
  }

  @Test
  void closeFailsCurrentAndLaterCalls() throws IOException {
    EtcdClient client = client(server(hold).address());
    var put = client.callAsync(Rpc.PUT, PUT);
    Await.until("the write arrives", () -> held.size() == 1);
    client.close();
    assertThat(Await.failure(put)).isInstanceOf(Unknown.class);
    assertThatExceptionOfType(NotDone.class).isThrownBy(() -> client.call(Rpc.PUT, PUT));
  }

  private static CompletableFuture<Void> watch(EtcdClient client, ScriptedServer server) {
    int before = server.calls.size();
    AsyncStream<WatchRequest> stream = client.streamAsync(Rpc.WATCH, response -> {});
    stream.send(WatchRequest.getDefaultInstance());
    Await.until("the stream arrives", () -> server.calls.size() > before);
    return stream.completion();
  }

  private static List<String> tokens(ScriptedServer server) {
    return server.calls.stream().map(headers -> headers.get(Headers.TOKEN)).toList();
  }

  private static Step token(String token) {
    return respond(AuthenticateResponse.newBuilder().setToken(token).build());
  }

  private ScriptedServer server(Step... steps) throws IOException {
    ScriptedServer server = new ScriptedServer(steps);
    resources.add(server);
    return server;
  }

  private EtcdClient client(InetSocketAddress... endpoints) {
    ClientSettings settings =
        ClientSettings.DEFAULT.withSingleConnection().withConnectTimeout(LONG);
    var client =
        new EtcdClient(List.of(endpoints), settings.withRequestTimeout(LONG), time -> timers::add);
    resources.add(client);
    return client;
  }
}
