package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.Registration;
import dev.balsa.testing.FaultsTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;

/** An error names the structure that it concerns, and its cause, but no key of an entry. */
@BalsaTest(members = 3)
class ErrorMessagesTest {
  private static final Duration WAIT = Duration.ofSeconds(1);
  private static final String SECRET = "s3cr3t";

  @Test
  @FaultsTest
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
    calls.put("orders", () -> balsa.map("orders", Long.class).put(SECRET, 1L));
    calls.put("async", () -> balsa.map("async", Long.class).putAsync(SECRET, 1L).join());
    calls.put("swaps", () -> balsa.map("swaps", Long.class).replaceAsync(SECRET, 1L).join());
    calls.put("rates", () -> balsa.map("rates", Long.class).compute(SECRET, n -> n));
    calls.put("codes", () -> balsa.map("codes", Long.class).put(SECRET, 1L, WAIT));
    calls.put("prices", () -> balsa.map("prices", Long.class).near(WAIT).get(SECRET));
    calls.put("stock", () -> balsa.map("stock", Long.class).size());
    calls.put("carts", () -> balsa.map("carts", Long.class).clear());
    calls.put("tags", () -> balsa.set("tags", String.class).add(SECRET));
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
            softly
                .assertThat(String.valueOf(catchThrowable(call)))
                .contains(name)
                .doesNotContain(SECRET)));
  }

  @Test
  void aRejectedWriteNamesItsStructureOnce(TestCluster cluster) {
    var files = cluster.member(1).map("files", Codec.utf8(), Codec.bytes());

    assertThat(catchThrowable(() -> files.put("video", new byte[2 << 20])).getMessage())
        .contains("too large")
        .containsOnlyOnce("files");
    assertThat(
            files
                .putAsync("video", new byte[2 << 20], WAIT)
                .handle((_, e) -> e.getMessage())
                .join())
        .containsOnlyOnce("files");
  }

  @Test
  void noFailureOfAnEntryNamesItsKey(TestCluster cluster) {
    for (Balsa balsa : List.of(cluster.member(1), cluster.client("shop"))) {
      // Names and keys may contain what separates the parts of a stored key.
      for (String name : List.of("sessions", "namespace", "/set/sessions")) {
        String key = SECRET + "/" + SECRET + "/" + SECRET;
        var texts = balsa.map(name, Codec.utf8(), Codec.utf8());
        var numbers = balsa.map(name, Codec.utf8(), Codec.text(Long.class));
        Registration<String> registration = texts.register(key, "text");
        Hold hold = registration.hold();
        List<Throwable> failures = new ArrayList<>();
        try (var _ = numbers.follow(_ -> {}, failures::add)) {
          cluster.advance(WAIT);
        }
        failures.add(catchThrowable(() -> numbers.get(key)));
        failures.add(catchThrowable(balsa.map(name, Codec.text(Long.class), Codec.utf8())::keys));
        registration.close();
        failures.add(catchThrowable(() -> registration.set("other")));
        failures.add(catchThrowable(() -> balsa.runInTransaction(tx -> tx.require(hold))));
        balsa.set(name, String.class).add(key);
        failures.add(catchThrowable(balsa.set(name, Long.class)::all));

        assertThat(failures)
            .hasSize(6)
            .allSatisfy(failure -> {
              assertThat(failure).hasMessageContaining(KeyLayout.escaped(name));
              assertThat(Throwables.getStackTrace(failure)).doesNotContain(SECRET);
            });
      }
    }
  }

  @Test
  void aTransactionNamesTheStructuresThatItConflictsOn(TestCluster cluster) {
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
  void aFailureOfTheApplicationsCodecNamesTheStructure(TestCluster cluster) {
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
