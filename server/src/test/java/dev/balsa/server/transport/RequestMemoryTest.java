package dev.balsa.server.transport;

import static dev.balsa.server.transport.RawHttp2.DATA;
import static dev.balsa.server.transport.RawHttp2.END_HEADERS;
import static dev.balsa.server.transport.RawHttp2.END_STREAM;
import static dev.balsa.server.transport.RawHttp2.HEADERS;
import static dev.balsa.server.transport.RawHttp2.RST_STREAM;
import static dev.balsa.server.transport.RawHttp2.SETTINGS;
import static dev.balsa.server.transport.RawHttp2.WINDOW_UPDATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.LeaseTimeToLiveRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.kv.responses.PairList;
import dev.balsa.server.EtcdCalls;
import dev.balsa.server.GrpcTestServer;
import dev.balsa.server.RawHttp;
import dev.balsa.server.TestServer;
import dev.balsa.server.TestSettings;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.kv.ManualTables;
import dev.balsa.server.transport.RawHttp2.Frame;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what connections and requests hold of the memory budget. Time stands still. */
class RequestMemoryTest {
  private static final int BUDGET_BYTES = 4 << 20;
  private static final int WINDOW_BYTES = 16 << 10;
  private static final AtomicLong NANOS = new AtomicLong();
  private static final RecordingClock CLOCK =
      new RecordingClock(NANOS, ConcurrentHashMap.newKeySet(), new AtomicLong());
  private static TestServer served;

  /** A clock that records the threads that read it, which identifies those of this server. */
  private record RecordingClock(AtomicLong nanos, Set<Long> threads, AtomicLong monitorReads)
      implements LongSupplier {
    @Override
    public long getAsLong() {
      threads.add(Thread.currentThread().threadId());
      if (Thread.currentThread().getName().startsWith("balsa-memory")) {
        monitorReads.incrementAndGet();
      }
      return nanos.get();
    }
  }

  private static long allocatedBytes() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return CLOCK.threads().stream()
        .filter(id -> id != Thread.currentThread().threadId())
        .mapToLong(threads::getThreadAllocatedBytes)
        .sum();
  }

  @BeforeAll
  static void start() {
    served = new TestServer(TestSettings.SERVER.withMemoryBytes(BUDGET_BYTES), CLOCK);
  }

  @AfterEach
  void nothingIsLeft() {
    Await.until("only the probe holds memory", () -> usedBytes() == 12 << 10);
  }

  @AfterAll
  static void stop() {
    served.close();
  }

  private static long metric(String name) {
    String prefix = name + "{limit=\"memory\"} ";
    return Objects.requireNonNull(served.get("/metrics"))
        .body()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
        .sum();
  }

  private static long usedBytes() {
    return metric("balsa_limit_usage");
  }

  /** Advances the clock, and waits until the budget has been checked at the new time. */
  private static void passUntilTick(long nanos) {
    NANOS.addAndGet(nanos);
    long reads = CLOCK.monitorReads().get();
    Await.until("the monitor has ticked", () -> CLOCK.monitorReads().get() >= reads + 4);
  }

  private static boolean opensWindow(Frame frame) {
    return frame.type() == WINDOW_UPDATE && frame.stream() != 0;
  }

  private static RawHttp2 connect() throws IOException {
    RawHttp2 client = new RawHttp2(served);
    client.await(SETTINGS, 0);
    client.send(SETTINGS, 1, 0, new byte[0]);
    return client;
  }

  @Test
  void largeMessagesWaitForMemoryWhileSmallOnesPass() throws IOException {
    byte[] put = RawHttp2.prefixed(GrpcTestServer.putRequest("a", 400_000));
    try (RawHttp2 client = connect()) {
      for (int stream = 1; stream <= 11; stream += 2) {
        client.open(stream, "KV/Put");
        client.data(stream, put, 0, WINDOW_BYTES);
      }
      assertThat(client.sync().stream().filter(RequestMemoryTest::opensWindow))
          .as("half of the budget holds two copies of two messages")
          .hasSize(2);

      client.open(13, "Lease/LeaseKeepAlive");
      client.data(13, LeaseKeepAliveRequest.newBuilder().setID(1).build());
      client.await(DATA, 13);

      for (int i = 0; i < 6; i++) {
        Frame update = client.await(frame -> opensWindow(frame) && frame.number() > WINDOW_BYTES);
        assertThat(WINDOW_BYTES + update.number())
            .isBetween(put.length, put.length + 2 * WINDOW_BYTES);
        client.data(update.stream(), put, WINDOW_BYTES, put.length);
        client.await(DATA, update.stream());
      }
    }
  }

  @Test
  @FaultsTest
  void stalledMessageIsReclaimedForAWaitingOne() throws IOException {
    byte[] put = RawHttp2.prefixed(GrpcTestServer.putRequest("a", 700_000));
    try (RawHttp2 stalled = connect();
        RawHttp2 waiting = connect()) {
      for (RawHttp2 client : List.of(stalled, waiting)) {
        client.open(1, "KV/Put");
        client.data(1, put, 0, 100);
        assertThat(client.sync().stream().anyMatch(RequestMemoryTest::opensWindow))
            .isEqualTo(client.equals(stalled));
      }
      // A jump of the clock is a pause of the server, however long it is.
      Random random = new Random(Seeds.FIRST);
      for (int pause = 0; pause < 3; pause++) {
        passUntilTick(random.nextLong(500_000_000, 60_000_000_000L));
        assertThat(waiting.sync()).noneMatch(RequestMemoryTest::opensWindow);
      }
      for (int tick = 0;
          waiting.sync().stream().noneMatch(RequestMemoryTest::opensWindow);
          tick++) {
        assertThat(tick).as("ticks without reclaiming the memory").isLessThan(100);
        passUntilTick(100_000_000);
      }
      assertThatIOException().isThrownBy(() -> stalled.await(frame -> false));
    }
  }

  @Test
  void replayArrivesInSmallerMessagesWhileItsClientHoldsMuch() throws IOException {
    try (EtcdCalls client = new EtcdCalls(served.address());
        RawHttp2 stalled = connect()) {
      var replay = EtcdCalls.prefix("replayed/").setStartRevision(client.put("b", "", 0));
      for (int i = 0; i < 20; i++) {
        client.put("replayed/" + i, "x".repeat(20_000), 0);
      }
      assertThat(EtcdCalls.next(client.watch(replay)).getEventsCount()).isEqualTo(20);

      stalled.open(1, "KV/Put");
      stalled.data(1, RawHttp2.prefixed(GrpcTestServer.putRequest("a", 700_000)), 0, 100);
      stalled.await(RequestMemoryTest::opensWindow);
      assertThat(EtcdCalls.next(client.watch(replay)).getEventsCount()).isLessThan(20);
    }
  }

  @Test
  void dataAfterTheOnlyRequestIsDiscarded() throws IOException {
    try (RawHttp2 client = connect()) {
      client.open(1, "Maintenance/Snapshot");
      client.send(SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
      client.data(1, new byte[WINDOW_BYTES], 0, WINDOW_BYTES);
      assertThat(client.await(WINDOW_UPDATE, 1).number()).isEqualTo(WINDOW_BYTES);
    }
  }

  @Test
  void callsWithUnreadResponsesAreCharged() throws IOException {
    try (RawHttp2 client = connect()) {
      client.send(SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
      long before = usedBytes();
      for (int stream = 1; stream < 100; stream += 2) {
        client.open(stream, "KV/Range");
        client.data(stream, GrpcTestServer.ALL.toBuilder().setCountOnly(true).build());
      }
      Await.until("50 calls and responses are charged", () -> usedBytes() > before + 50 * 4400);
    }
  }

  @Test
  void burstOfReadsThatExceedsTheBudgetIsServed() throws IOException {
    String value = Base64.getEncoder().encodeToString(new byte[60_000]);
    try (RawHttp http = served.connect()) {
      http.send(
          RawHttp.request("POST", "/v3/kv/put", "{\"key\":\"Yg==\",\"value\":\"" + value + "\"}"));
      assertThat(http.receive().status()).isEqualTo(200);
    }
    byte[] range =
        RawHttp2.prefixed(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("b")).build());
    int calls = 100;
    ByteArrayOutputStream burst = new ByteArrayOutputStream();
    try (RawHttp2 client = connect()) {
      for (int stream = 1; stream < 2 * calls; stream += 2) {
        client.open(stream, "KV/Range");
        burst.writeBytes(RawHttp2.frame(DATA, END_STREAM, stream, range));
      }
      client.socket.getOutputStream().write(burst.toByteArray());
      // Reads of tables finish in any order, and the first two exhaust the connection's window.
      client.await(frame -> frame.type() == DATA);
      client.sync();

      client.send(WINDOW_UPDATE, 0, 0, new byte[] {1, 0, 0, 0});
      for (int i = 0; i < calls; i++) {
        assertThat(client.await(Frame::isTrailers).payload()).doesNotContain("balsa");
      }
    }
  }

  /** A value in memory is shared with the store, but each read of a table makes a copy. */
  @Test
  void readsThatGrowWhileTheyWaitStayWithinTheBudget() throws IOException {
    ManualTables tables = new ManualTables();
    ServerSettings settings = TestSettings.SERVER.withMemoryBytes(BUDGET_BYTES);
    byte[] range = RawHttp2.prefixed(GrpcTestServer.ALL);
    int canceled = 80;
    int calls = 140;
    try (GrpcTestServer port =
            new GrpcTestServer(new TestServer(TestServer.alone(tables.store), settings, () -> 0));
        RawHttp2 client = new RawHttp2(port.served)) {
      port.put("b", 200_000);
      for (int stream = 1; stream < 2 * calls; stream += 2) {
        client.open(stream, "KV/Range");
        client.send(DATA, END_STREAM, stream, range);
      }
      client.await(frame -> frame.type() == DATA);
      client.sync();
      synchronized (port.served.cluster) {
        tables.spill();
      }

      ByteArrayOutputStream resets = new ByteArrayOutputStream();
      for (int stream = 1; stream < 2 * canceled; stream += 2) {
        resets.writeBytes(RawHttp2.frame(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8}));
      }
      client.socket.getOutputStream().write(resets.toByteArray());
      client.await(frame -> frame.type() == HEADERS && frame.stream() > 2 * canceled);
      Await.until(
          "the reads that received memory have run again",
          () ->
              Objects.requireNonNull(port.served.get("/metrics"))
                  .body()
                  .lines()
                  .filter(line -> line.matches("balsa_limit_usage.*(worker|reader)_threads.*"))
                  .allMatch(line -> line.endsWith(" 0")));
      client.send(SETTINGS, 0, 0, new byte[] {0, 4, 1, 0, 0, 0});
      client.send(WINDOW_UPDATE, 0, 0, new byte[] {2, 0, 0, 0});
      for (int i = canceled; i < calls; i++) {
        Frame trailers = client.await(frame -> frame.isTrailers() && frame.stream() > 2 * canceled);
        assertThat(trailers.payload()).doesNotContain("balsa");
      }
    }
  }

  @Test
  void announcingALargeMessageDoesNotAllocateIt() throws IOException {
    byte[] put = RawHttp2.prefixed(GrpcTestServer.putRequest("a", 700_000));
    int calls = 200;
    try (RawHttp2 client = connect()) {
      long before = allocatedBytes();
      for (int stream = 1; stream < 2 * calls; stream += 2) {
        client.open(stream, "KV/Put");
        client.data(stream, put, 0, 10);
        client.send(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
      }
      client.sync();
      assertThat(allocatedBytes() - before).isLessThan((long) calls * put.length / 2);
    }
  }

  @Test
  void waitingDataBeyondTheShareIsRejected() throws IOException {
    byte[] put = RawHttp2.prefixed(GrpcTestServer.putRequest("a", 400_000));
    try (RawHttp2 client = connect()) {
      for (int stream = 1; stream < 200; stream += 2) {
        client.open(stream, "KV/Put");
        client.data(stream, put, 0, WINDOW_BYTES);
      }
      assertThat(client.await(Frame::isTrailers).payload()).contains("--memory-budget-bytes");
      assertThat(usedBytes()).isLessThan(BUDGET_BYTES * 3L / 4);
    }
  }

  @Test
  void burstOfCallsBeyondTheShareLeavesStateForOthers() throws IOException {
    ByteArrayOutputStream burst = new ByteArrayOutputStream();
    for (int stream = 1; stream < 4000; stream += 2) {
      burst.writeBytes(
          RawHttp2.frame(HEADERS, END_HEADERS, stream, RawHttp2.headers("Watch/Watch", "h")));
    }
    try (RawHttp2 client = connect()) {
      client.socket.getOutputStream().write(burst.toByteArray());
      assertThat(client.sync())
          .anyMatch(frame -> frame.type() == RST_STREAM && frame.number() == 7);
      assertThat(usedBytes()).isLessThan(BUDGET_BYTES / 2);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/etcdserverpb.Watch/Watch",
        "/etcdserverpb.Lease/LeaseKeepAlive",
        "/v3lockpb.Lock/Lock",
        "/v3electionpb.Election/Campaign",
        "/v3electionpb.Election/Observe"
      })
  void plainCallsPassAlthoughOthersHaveFilledTheShare(String path) throws IOException {
    try (RawHttp2 client = connect()) {
      int stream = 1;
      for (; client.sync().stream().noneMatch(Frame::isTrailers); stream += 2) {
        client.send(HEADERS, END_HEADERS, stream, RawHttp2.headersOfPath(path, "localhost"));
      }
      assertThat(client.await(Frame::isTrailers).payload()).contains("--memory-budget-bytes");

      List<Integer> puts = IntStream.iterate(stream, id -> id + 2).limit(20).boxed().toList();
      for (int put : puts) {
        client.open(put, "KV/Put");
      }
      for (int put : puts) {
        client.data(put, GrpcTestServer.putRequest("a", 10_000));
        assertThat(client.await(HEADERS, put).isTrailers()).as("rejected").isFalse();
      }

      int json = puts.getLast() + 2;
      client.sendHeaders(
          json,
          RawHttp2.header(":method", "POST")
              + RawHttp2.header(":scheme", "http")
              + RawHttp2.header(":path", "/v3/kv/range")
              + RawHttp2.header(":authority", "localhost"));
      client.send(
          DATA, RawHttp2.END_STREAM, json, "{\"key\":\"eg==\"}".getBytes(StandardCharsets.UTF_8));
      assertThat(client.await(frame -> frame.stream() == json).type()).isEqualTo(HEADERS);
    }
  }

  @Test
  void finishedStreamIsResetIfTheClientKeepsItOpen() throws IOException {
    try (RawHttp2 client = connect()) {
      client.open(1, "KV/Unknown");
      assertThat(client.await(RST_STREAM, 1).number()).isZero();
    }
  }

  @Test
  void trailersDoNotStartASecondCall() throws IOException {
    try (RawHttp2 client = connect()) {
      client.open(1, "KV/Compact");
      client.send(HEADERS, END_HEADERS | END_STREAM, 1, RawHttp2.headers("KV/Compact", "h"));
      client.await(frame -> frame.isTrailers() || frame.type() == RST_STREAM);
      assertThat(served.methods())
          .filteredOn(method -> method.name().equals("KV/Compact"))
          .singleElement()
          .satisfies(method -> assertThat(method.started()).isEqualTo(1));
    }
  }

  @Test
  void settingsFloodClosesTheConnection() throws IOException {
    ByteArrayOutputStream flood = new ByteArrayOutputStream();
    for (int i = 0; i < 200; i++) {
      flood.writeBytes(RawHttp2.frame(SETTINGS, 0, 0, new byte[0]));
    }
    try (RawHttp2 client = connect()) {
      client.socket.getOutputStream().write(flood.toByteArray());
      assertThatIOException().isThrownBy(client::sync);
    }
  }

  @Test
  void jsonBodiesWaitForMemoryWhileProbesPass() {
    String value = Base64.getEncoder().encodeToString(new byte[300_000]);
    String put =
        RawHttp.request("POST", "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");
    List<RawHttp> clients = new ArrayList<>();
    try {
      long delays = metric("balsa_limit_reached_total");
      for (int i = 0; i < 3; i++) {
        RawHttp http = served.connect();
        clients.add(http);
        http.send(put.substring(0, 4000));
        int waiting = i;
        Await.until(
            "the first body has memory, and the others wait",
            () ->
                usedBytes() > 1_200_000 && metric("balsa_limit_reached_total") == delays + waiting);
      }
      assertThat(usedBytes()).isLessThan(1_500_000);
      for (RawHttp http : clients) {
        http.send(put.substring(4000));
        assertThat(http.receive().status()).isEqualTo(200);
      }
    } finally {
      clients.forEach(RawHttp::close);
    }
  }

  /** Such a connection never stalls while it is served, so its memory could not be reclaimed. */
  @Test
  void pipelinedRequestsBeyondTheShareCloseTheConnection() {
    int requests = 10_000;
    try (RawHttp uploading = served.connect();
        RawHttp http = served.connect()) {
      uploading.send(RawHttp.request("POST", "/v3/kv/put", " ".repeat(300_000)).substring(0, 4000));
      Await.until("the body has memory", () -> usedBytes() > 900_000);

      assertThatThrownBy(
              () -> {
                http.send("GET / HTTP/1.1\r\n\r\n".repeat(requests));
                IntStream.range(0, requests).forEach(_ -> http.receive());
              })
          .isInstanceOf(UncheckedIOException.class)
          .cause()
          .isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void unreadKeysOfALeaseAreCharged() throws IOException {
    int keyBytes = 25_000;
    try (RawHttp http = served.connect()) {
      assertThat(http.post("/v3/lease/grant", "{\"ID\":7,\"TTL\":600}").status()).isEqualTo(200);
      for (String letter : List.of("x", "y", "z")) {
        String key =
            Base64.getEncoder()
                .encodeToString(letter.repeat(keyBytes).getBytes(StandardCharsets.UTF_8));
        assertThat(http.post("/v3/kv/put", "{\"key\":\"" + key + "\",\"lease\":7}").status())
            .isEqualTo(200);
      }
      try (RawHttp2 client = connect()) {
        client.send(SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
        client.open(1, "Lease/LeaseTimeToLive");
        client.data(1, LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true).build());
        client.await(HEADERS, 1);

        assertThat(usedBytes()).isGreaterThan((long) PairList.HELD_KEYS * keyBytes);
      } finally {
        http.post("/v3/lease/revoke", "{\"ID\":7}");
      }
    }
  }
}
