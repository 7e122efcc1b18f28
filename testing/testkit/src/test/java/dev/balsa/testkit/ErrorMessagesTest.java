package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.RejectedException;
import dev.balsa.recipes.DistributedCounter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** An error names the structure that it concerns, and its cause. */
@BalsaTest(members = 3)
class ErrorMessagesTest {
  private static final Duration WAIT = Duration.ofSeconds(1);

  @Test
  void failuresOfAClientNameTheStructure(TestCluster cluster) {
    Balsa client = cluster.client();
    client.counter("other").add(1);
    cluster.isolate(client);
    assertEachCallNamesItsStructure(client);
  }

  @Test
  void failuresOfAMemberNameTheStructure(TestCluster cluster) {
    int follower = cluster.leader() % 3 + 1;
    cluster.isolate(follower);
    assertEachCallNamesItsStructure(cluster.member(follower));
  }

  private static void assertEachCallNamesItsStructure(Balsa balsa) {
    Map<String, ThrowingCallable> calls = new LinkedHashMap<>();
    calls.put("limit", () -> balsa.value("limit", Long.class).get());
    calls.put("orders/4711", () -> balsa.map("orders", Long.class).put("4711", 1L));
    calls.put("async/1", () -> balsa.map("async", Long.class).putAsync("1", 1L).join());
    calls.put("codes/ann", () -> balsa.map("codes", Long.class).put("ann", 1L, WAIT));
    calls.put("prices", () -> balsa.map("prices", Long.class).near(WAIT).get("tea"));
    calls.put("stock", () -> balsa.map("stock", Long.class).size());
    calls.put("carts", () -> balsa.map("carts", Long.class).clear());
    calls.put("tags", () -> balsa.set("tags", String.class).add("new"));
    calls.put("jobs", () -> balsa.deque("jobs", Long.class).addLast(1L));
    calls.put("steps", () -> balsa.deque("steps", Long.class).pollFirst());
    calls.put("hits", () -> balsa.counter("hits").add(1));
    calls.put("invoices", () -> balsa.ids("invoices").next());
    calls.put("mail", () -> balsa.queue("mail", Long.class).put(1L));
    calls.put("inbox", () -> balsa.queue("inbox", Long.class).receive(WAIT));
    calls.put("export", () -> balsa.lock("export").tryAcquire(WAIT));
    calls.put("schema", () -> balsa.readWriteLock("schema").readLock().tryAcquire(WAIT));
    calls.put("slots", () -> balsa.semaphore("slots", 2).tryAcquire(1, WAIT));
    calls.put("parts", () -> balsa.latch("parts", 2).countDown());
    calls.put("phase", () -> balsa.barrier("phase", 2).await(WAIT));
    calls.put("scheduler", () -> balsa.election("scheduler").leader());
    calls.put("Bank", () -> balsa.machine("Bank", Long.class, Long.class).apply(1L));
    calls.put("total", () -> balsa.transaction(tx -> balsa.counter("total").within(tx).get()));

    SoftAssertions.assertSoftly(softly ->
        calls.forEach((name, call) ->
            softly.assertThat(String.valueOf(catchThrowable(call))).contains(name)));
  }

  @Test
  void aRejectedWriteNamesItsKeyOnce(TestCluster cluster) {
    var files = cluster.member(1).map("files", Codec.utf8(), Codec.bytes());

    assertThat(catchThrowable(() -> files.put("video", new byte[2 << 20])).getMessage())
        .contains("too large")
        .containsOnlyOnce("files/video");
  }

  @Test
  void aTransactionNamesTheKeysThatItConflictsOn(TestCluster cluster) {
    Balsa balsa = cluster.member(1);
    DistributedCounter rival = cluster.member(2).counter("seats");

    assertThatThrownBy(() ->
            balsa.transaction(tx -> {
              long seats = balsa.counter("seats").within(tx).get();
              Rival.run(() -> rival.add(1));
              balsa.value("copy", Long.class).within(tx).set(seats);
              return seats;
            }))
        .isInstanceOf(RejectedException.class)
        .hasMessageContainingAll("conflicting", "seats");
  }

  @Test
  void aFailureOfTheApplicationsCodecNamesTheKey(TestCluster cluster) {
    Balsa balsa = cluster.member(1);
    balsa.value("limit", Codec.utf8()).set("ten");
    Codec<Long> numbers =
        Codec.of(number -> new byte[0], bytes -> Long.valueOf(Codec.utf8().decode(bytes)));

    assertThatThrownBy(() -> balsa.value("limit", numbers).get())
        .isInstanceOf(CodecException.class)
        .hasMessageContainingAll("limit", "ten")
        .hasRootCauseInstanceOf(NumberFormatException.class);
  }
}
