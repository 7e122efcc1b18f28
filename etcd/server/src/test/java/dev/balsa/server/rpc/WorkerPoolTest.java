package dev.balsa.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.server.TestServer;
import dev.balsa.server.TestSettings;
import dev.balsa.server.config.RateLimits;
import dev.balsa.server.kv.KvService;
import dev.balsa.server.limits.ClientAccount;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.limits.Limit;
import dev.balsa.server.limits.FairQuota;
import dev.balsa.server.memory.MemoryBudget;
import dev.balsa.server.transport.HttpExchange;
import dev.balsa.server.transport.JsonCall;
import dev.balsa.server.transport.JsonLimits;
import dev.balsa.server.transport.ProtoJson;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WorkerPoolTest {
  private final ClientLimits clientLimits =
      new ClientLimits(RateLimits.DEFAULT, () -> 0, line -> {});
  private final MemoryBudget budget = new MemoryBudget(64 << 20, clientLimits.tracker(), () -> 0);
  private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());

  private HttpExchange exchange(ClientAccount client, String body) {
    ChannelHandlerContext context = channel.pipeline().firstContext();
    HttpExchange.Request asked = new HttpExchange.Request("POST", "/", Map.of(), Bytes.utf8(body));
    return new HttpExchange(
        context, asked, client, budget.open(client, reason -> {}), HttpVersion.HTTP_1_1, true, () -> {});
  }

  private int responseStatus() {
    channel.runPendingTasks();
    FullHttpResponse response = channel.readOutbound();
    try {
      return response.status().code();
    } finally {
      response.release();
    }
  }

  @Test
  void greedyClientLeavesSlotsAndThreadForOthers() throws InterruptedException {
    ClientAccount greedy = clientLimits.of("greedy");
    ClientAccount other = clientLimits.of("other");
    CountDownLatch go = new CountDownLatch(1);
    CountDownLatch done = new CountDownLatch(1);
    try (WorkerPool workers = new WorkerPool(1, clientLimits)) {
      int taken = -1;
      AtomicBoolean rejected = new AtomicBoolean();
      while (!rejected.get()) {
        workers.run(exchange(greedy, ""), () -> await(go), () -> rejected.set(true));
        taken++;
      }
      assertThat(responseStatus()).isEqualTo(429);
      // Half of the slots, plus the tasks that have already started.
      assertThat(taken).isBetween(512, 514);
      assertThat(clientLimits.tracker().count(Limit.MEMORY)).isEqualTo(1);
      workers.run(exchange(other, ""), done::countDown);
      done.await();
      go.countDown();
    }
  }

  @Test
  void failedTaskRespondsAndRunsCleanup() throws InterruptedException {
    CountDownLatch dropped = new CountDownLatch(1);
    Runnable broken =
        () -> {
          throw new IllegalStateException("broken");
        };
    try (WorkerPool workers = new WorkerPool(1, clientLimits)) {
      workers.run(exchange(clientLimits.of("any"), ""), broken, dropped::countDown);
      dropped.await();
      assertThat(responseStatus()).isEqualTo(500);
    }
  }

  @Test
  void rejectedLargeResponseReleasesReservation() {
    WorkerPool workers = new WorkerPool(1, clientLimits);
    workers.close();
    try (TestServer served = new TestServer()) {
      String value = Base64.getEncoder().encodeToString(new byte[100_000]);
      served.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");
      MethodTable methods = new MethodTable();
      new KvService(
              served.member(),
              new StoreAccess(served.member(), TestSettings.SERVER, clientLimits.tracker()),
              TestSettings.SERVER,
              workers,
              new ReplyBudget(TestSettings.SERVER.replies(), clientLimits))
          .addTo(methods);
      ClientAccount client = clientLimits.of("reader");
      RpcMethod range = methods.methods().getFirst();
      new JsonCall(
              range,
              exchange(client, "{\"key\":\"YQ==\"}"),
              workers,
              new JsonLimits(
                  new ProtoJson(10), new RequestFields(10), new FairQuota(1, 1), clientLimits))
          .start(methods);
      assertThat(responseStatus()).isEqualTo(429);
      assertThat(client.replies.held()).isZero();
      assertThat(client.work.held()).isZero();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }
}
