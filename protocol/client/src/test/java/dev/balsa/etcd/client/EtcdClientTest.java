package dev.balsa.etcd.client;

import static dev.balsa.etcd.client.ScriptedServer.OK;
import static dev.balsa.etcd.client.ScriptedServer.SILENCE;
import static dev.balsa.etcd.client.ScriptedServer.fail;
import static dev.balsa.etcd.client.ScriptedServer.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.etcd.client.ClientException.NotDone;
import dev.balsa.etcd.client.ClientException.Rejected;
import dev.balsa.etcd.client.ClientException.ResponseLost;
import dev.balsa.etcd.client.ClientException.Unknown;
import dev.balsa.etcd.client.ScriptedServer.Step;
import dev.balsa.etcd.rpc.AuthenticateResponse;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.InternalConfigSelector;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EtcdClientTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final ClientSettings SETTINGS =
      ClientSettings.DEFAULT.withConnectTimeout(LONG).withRequestTimeout(LONG);
  private static final PutRequest PUT = PutRequest.getDefaultInstance();
  private static final RangeRequest RANGE = RangeRequest.getDefaultInstance();
  private static final String NOT_DONE = "x-balsa-outcome=not-done";
  private static final Step NO_LEADER = fail(Status.UNAVAILABLE, "no leader", NOT_DONE);

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<Duration> delays = new CopyOnWriteArrayList<>();
  private Executor afterDelay = Runnable::run;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  @Test
  void failsOverUnexecutedWriteAndPrefersWorkingEndpoint() throws IOException {
    ScriptedServer leaderless = server(NO_LEADER);
    ScriptedServer healthy = server(OK);
    EtcdClient client = client(closedPort(), leaderless.address(), healthy.address());
    client.call(Rpc.PUT, PUT);
    client.callAsync(Rpc.PUT, PUT).join();
    assertThat(leaderless.calls).hasSize(1);
    assertThat(healthy.calls).hasSize(2);
  }

  @Test
  void reportsTheErrorOfEveryEndpoint() throws IOException {
    InetSocketAddress closed = closedPort();
    InetSocketAddress unknown = InetSocketAddress.createUnresolved("no-such-host.invalid", 1);
    InetSocketAddress leaderless = server(NO_LEADER).address();
    assertThatExceptionOfType(NotDone.class)
        .isThrownBy(() -> client(closed, unknown, leaderless).call(Rpc.PUT, PUT))
        .withMessageMatching(".*:" + closed.getPort() + ": (?!unknown host|no leader)[^;]+; .*")
        .withMessageContaining("no-such-host.invalid:1: unknown host; ")
        .withMessageEndingWith(leaderless.getPort() + ": no leader")
        .matches(e -> e.responded() && e.isTransient() && e.reason().equals("no leader"));
  }

  @Test
  void doesNotResendAWriteThatMayHaveBeenApplied() throws IOException {
    // etcd and proxies report no outcome.
    for (Step step :
        List.of(
            fail(Status.UNAVAILABLE, "timed out", "x-balsa-outcome=unknown"),
            fail(Status.FAILED_PRECONDITION, "timed out", "x-balsa-outcome=unknown"),
            fail(Status.UNAVAILABLE, "timed out"),
            fail(Status.RESOURCE_EXHAUSTED, "timed out", "retry-after=1"))) {
      ScriptedServer unsure = server(step);
      ScriptedServer other = server(OK);
      EtcdClient client = client(unsure.address(), other.address());
      assertThatExceptionOfType(Unknown.class)
          .isThrownBy(() -> client.call(Rpc.PUT, PUT))
          .withMessage("timed out")
          .matches(ClientException::responded);
      assertThat(unsure.calls).hasSize(1);
      assertThat(other.calls).isEmpty();
      client.call(Rpc.PUT, PUT);
      assertThat(other.calls).hasSize(1);
    }
  }

  @Test
  void resendsATransactionOnlyIfNoBranchWrites() throws IOException {
    InetSocketAddress unsure = server(fail(Status.UNAVAILABLE, "timed out")).address();
    ScriptedServer other = server(OK);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestRange(RANGE);
    client(unsure, other.address()).call(Rpc.TXN, txn.build());
    txn.addFailureBuilder().getRequestTxnBuilder().addSuccessBuilder().setRequestPut(PUT);
    assertThatExceptionOfType(Unknown.class)
        .isThrownBy(() -> client(unsure, other.address()).call(Rpc.TXN, txn.build()));
    assertThat(other.calls).hasSize(1);
  }

  @Test
  void doesNotResendAWriteWhoseConnectionBreaks() throws IOException {
    ScriptedServer dying = server(SILENCE);
    ScriptedServer other = server(OK);
    var put = client(dying.address(), other.address()).callAsync(Rpc.PUT, PUT);
    Await.until("the request arrives", () -> dying.calls.size() == 1);
    dying.stop();
    assertThatThrownBy(put::join)
        .cause()
        .isInstanceOfSatisfying(Unknown.class, e -> assertThat(e.responded()).isFalse())
        .hasMessageContaining("it may have been applied");
    assertThat(other.calls).isEmpty();
  }

  @Test
  void doesNotResendRejectedOrAppliedWrites() throws IOException {
    ScriptedServer server =
        server(
            fail(Status.INVALID_ARGUMENT, "key is not provided"),
            fail(Status.FAILED_PRECONDITION, "applied", "x-balsa-outcome=done"));
    EtcdClient client = client(server.address(), server.address());
    assertThatExceptionOfType(Rejected.class)
        .isThrownBy(() -> client.call(Rpc.PUT, PUT))
        .withMessage("key is not provided")
        .matches(e -> e.code() == Status.Code.INVALID_ARGUMENT && !e.isTransient());
    assertThatExceptionOfType(ResponseLost.class).isThrownBy(() -> client.call(Rpc.PUT, PUT));
    assertThat(server.calls).hasSize(2);
  }

  @Test
  @SystemTest
  void timedOutReadFailsOverAndTimedOutWriteIsUnknown() throws IOException {
    ScriptedServer stuck = server(OK, SILENCE);
    EtcdClient writer = client(stuck.address());
    writer.call(Rpc.PUT, PUT);
    var put = writer.callAsync(Rpc.PUT, PUT, Duration.ofSeconds(5));
    client(stuck.address(), server(OK).address()).call(Rpc.RANGE, RANGE, Duration.ofSeconds(12));
    assertThatThrownBy(put::join)
        .hasCauseInstanceOf(Unknown.class)
        .hasMessageContaining("may have been applied");
  }

  @Test
  void reconnectsOnTheFirstCallAfterAMemberStarts() throws IOException {
    InetSocketAddress address = closedPort();
    EtcdClient client = client(address);
    assertThatExceptionOfType(NotDone.class)
        .isThrownBy(() -> client.call(Rpc.PUT, PUT))
        .matches(e -> !e.responded());
    Await.until("gRPC backs off", client.endpoints.inOrder().getFirst()::isBackingOff);
    resources.add(new ScriptedServer(address.getPort(), OK));
    client.call(Rpc.PUT, PUT);
  }

  @Test
  void endOfBackoffConnectsEvenIfNoCallWakesTheChannel() throws IOException {
    EtcdClient client = client(closedPort());
    assertThatExceptionOfType(NotDone.class).isThrownBy(() -> client.call(Rpc.PUT, PUT));
    Endpoint endpoint = client.endpoints.inOrder().getFirst();
    Await.until("gRPC backs off", endpoint::isBackingOff);
    var ended = new CompletableFuture<Void>();
    endpoint.endBackoff(() -> ended.complete(null));
    ended.join();
    Await.until("the channel has tried again", endpoint::isBackingOff);
  }

  /** The race lasts nanoseconds, so this plants its result: the exception that gRPC then throws. */
  @Test
  void replacesOnlyACallThatWasCreatedWhileTheChannelBecameIdle() throws Exception {
    Field field =
        Class.forName("io.grpc.internal.ManagedChannelImpl")
            .getDeclaredField("INITIAL_PENDING_SELECTOR");
    field.setAccessible(true);
    var pendingSelector = (InternalConfigSelector) field.get(null);
    Throwable becameIdle = catchThrowable(() -> pendingSelector.selectConfig(null));
    Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
    ScriptedServer server = server(OK);
    ClientSettings settings =
        SETTINGS.withChannelSetup(channel -> channel.intercept(failingToStart(failures)));
    try (var client = new EtcdClient(server.address(), settings)) {
      failures.addAll(Collections.nCopies(2, (RuntimeException) becameIdle));
      client.call(Rpc.PUT, PUT);
      assertThat(server.calls).hasSize(1);

      failures.add((RuntimeException) becameIdle);
      try (var stream = client.stream(Rpc.WATCH, WatchRequest.getDefaultInstance())) {
        assertThat(stream.next(LONG)).isNotNull();
      }

      failures.add(new IllegalStateException("another fault"));
      assertThatThrownBy(() -> client.call(Rpc.PUT, PUT)).hasMessageContaining("another fault");
      assertThat(server.calls).hasSize(2);
    }
  }

  private static ClientInterceptor failingToStart(Queue<RuntimeException> failures) {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(Listener<R> listener, Metadata headers) {
            if (!failures.isEmpty()) {
              throw failures.remove();
            }
            super.start(listener, headers);
          }
        };
      }
    };
  }

  @Test
  void detectsEndpointsOfDifferentClusters() throws IOException {
    EtcdClient client =
        client(server(OK, NO_LEADER).address(), server(ScriptedServer.ofCluster(2)).address());
    client.call(Rpc.PUT, PUT);
    assertThatExceptionOfType(Rejected.class)
        .isThrownBy(() -> client.call(Rpc.RANGE, RANGE))
        .withMessageContaining(
            "belong to different clusters: the cluster ID changed from 0000000000000001");
    assertThatExceptionOfType(Unknown.class)
        .isThrownBy(() -> client.call(Rpc.PUT, PUT))
        .withMessageContaining("the write was applied by the second cluster");
  }

  @Test
  void waitsForTheShortestRetryAfterOnlyWhenNoEndpointIsLeft() throws IOException {
    client(server(busy(1)).address(), server(OK).address()).call(Rpc.PUT, PUT);
    assertThat(delays).isEmpty();
    client(server(busy(7), OK).address(), server(busy(2)).address()).call(Rpc.PUT, PUT);
    assertThat(delays).containsExactly(Duration.ofSeconds(2));
  }

  @Test
  void doesNotWaitBeyondTheDeadlineOrWhenRetriesAreDisabled() throws IOException {
    assertThatExceptionOfType(NotDone.class)
        .isThrownBy(() -> client(server(busy(301), OK).address()).call(Rpc.PUT, PUT))
        .withMessageContaining("busy");
    try (var once = new EtcdClient(server(busy(1), OK).address(), SETTINGS.withoutRetryAfter())) {
      assertThatExceptionOfType(NotDone.class).isThrownBy(() -> once.call(Rpc.PUT, PUT));
    }
    assertThat(delays).isEmpty();
  }

  @Test
  void interruptKeepsOutcomeAccurate() throws IOException {
    Thread caller = Thread.currentThread();
    afterDelay = retry -> caller.interrupt();
    EtcdClient client = client(server(busy(1), call -> caller.interrupt()).address());
    assertThatExceptionOfType(NotDone.class)
        .isThrownBy(() -> client.call(Rpc.PUT, PUT))
        .withMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
    assertThatExceptionOfType(Unknown.class).isThrownBy(() -> client.call(Rpc.PUT, PUT));
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void logsInAgainOnceWhenTheTokenIsRejected() throws IOException {
    Step expired = fail(Status.UNAUTHENTICATED, "invalid auth token");
    ScriptedServer server =
        server(token("a"), expired, token("b"), OK, expired, token("c"), expired);
    EtcdClient client = client(server.address());
    client.login("ann", "secret");
    client.call(Rpc.PUT, PUT);
    assertThatExceptionOfType(Rejected.class).isThrownBy(() -> client.call(Rpc.PUT, PUT));
    assertThat(server.calls)
        .extracting(headers -> headers.get(Headers.key("token")))
        .containsExactly(null, "a", null, "b", "b", null, "c");
  }

  @Test
  void loginSucceedsWhileAuthenticationIsDisabled() throws IOException {
    Step disabled = fail(Status.FAILED_PRECONDITION, "etcdserver: authentication is not enabled");
    EtcdClient client = client(server(disabled, fail(Status.INVALID_ARGUMENT, "no")).address());
    client.login("ann", "secret");
    assertThatExceptionOfType(Rejected.class).isThrownBy(() -> client.login("ann", "wrong"));
  }

  @Test
  void serializableReadReportsStalenessIfAvailable() throws IOException {
    Step stale =
        respond(
            RangeResponse.getDefaultInstance(),
            "x-balsa-applied-index=7",
            "x-balsa-commit-lag=2",
            "x-balsa-age-millis=-1");
    EtcdClient client = client(server(stale, OK).address());
    assertThat(client.serializableRange(RANGE, LONG).staleness())
        .isEqualTo(new Staleness(7, 2, -1));
    assertThat(client.serializableRange(RANGE, LONG).staleness()).isNull();
  }

  @Test
  void streamAfterFailureUsesNextEndpoint() throws IOException {
    EtcdClient client = client(closedPort(), server(OK).address());
    try (var failed = client.stream(Rpc.WATCH, WatchRequest.getDefaultInstance())) {
      assertThatExceptionOfType(NotDone.class).isThrownBy(() -> failed.next(LONG));
    }
    try (var stream = client.stream(Rpc.WATCH, WatchRequest.getDefaultInstance())) {
      assertThat(stream.next(LONG)).isNotNull();
      assertThat(stream.next(LONG)).isNull();
      assertThat(stream.hasEnded()).isTrue();
    }
  }

  @Test
  void acceptsHostNamesWithUnderscores() throws IOException {
    InetSocketAddress server = server(OK).address();
    InetAddress host = InetAddress.getByAddress("etcd_1", server.getAddress().getAddress());
    client(new InetSocketAddress(host, server.getPort())).call(Rpc.PUT, PUT);
  }

  @Test
  void validatesSettingsAndEndpoints() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SETTINGS.withConnectTimeout(Duration.ZERO))
        .withMessage("connectTimeout is 0 ms; it must be from 1 ms to 1 hour");
    assertThatIllegalArgumentException().isThrownBy(() -> new EtcdClient(List.of(), SETTINGS));
  }

  private static Step busy(int seconds) {
    return fail(Status.RESOURCE_EXHAUSTED, "busy", NOT_DONE, "retry-after=" + seconds);
  }

  private static Step token(String token) {
    return respond(AuthenticateResponse.newBuilder().setToken(token).build());
  }

  private static InetSocketAddress closedPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
  }

  private ScriptedServer server(Step... steps) throws IOException {
    ScriptedServer server = new ScriptedServer(steps);
    resources.add(server);
    return server;
  }

  private EtcdClient client(InetSocketAddress... endpoints) {
    EtcdClient client =
        new EtcdClient(
            List.of(endpoints),
            SETTINGS,
            delay -> {
              delays.add(delay);
              return afterDelay;
            });
    resources.add(client);
    return client;
  }
}
