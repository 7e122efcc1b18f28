package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the listeners of {@code follow} receive when they, their codecs or the network fail. */
@BalsaTest(members = 1)
class FollowTest {
  private final List<Map<String, Integer>> states = new ArrayList<>();
  private TestCluster cluster;
  private Balsa client;
  private DistributedMap<String, Integer> own;
  private DistributedMap<String, Integer> other;

  @BeforeEach
  void connect(TestCluster started) {
    cluster = started;
    client = cluster.client();
    own = client.map("m", Integer.class);
    other = cluster.member(1).map("m", Integer.class);
  }

  private void sleep(Duration time) {
    try {
      ((RemoteBalsa) client).backend().threads().await(new CompletableFuture<>(), time.toNanos());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void settle() {
    cluster.advance(ofSeconds(1));
  }

  @Test
  void startsDuringOutage() {
    cluster.isolate(client);
    own.follow(states::add);
    other.put("a", 1);
    cluster.advance(ofSeconds(30));
    assertThat(states).isEmpty();
    cluster.heal();
    cluster.advance(ofSeconds(15));
    assertThat(states).containsExactly(Map.of("a", 1));
  }

  @Test
  void combinesChangesBehindSlowListener() {
    other.put("kept", 0);
    own.follow(state -> {
      states.add(state);
      sleep(ofSeconds(20));
    });
    settle();
    for (int i = 0; i < 20; i++) {
      other.put("k" + i, i);
      other.remove("k" + (i - 1));
    }
    cluster.advance(ofSeconds(60));
    assertThat(states).containsExactly(Map.of("kept", 0), Map.of("k19", 19, "kept", 0));
  }

  @Test
  void repeatsStateUntilListenerSucceeds() {
    other.put("a", 1);
    own.follow(state -> {
      states.add(state);
      if (states.size() < 4) {
        throw new IllegalStateException("planted");
      }
    });
    cluster.advance(ofSeconds(30));
    assertThat(states).hasSize(4).containsOnly(Map.of("a", 1));
  }

  @Test
  void decodesOnlyWhatHasChanged() {
    AtomicInteger decoded = new AtomicInteger();
    Codec<Integer> json = Codec.json(Integer.class);
    Codec<Integer> counting =
        Codec.of(
            json::encode,
            bytes -> {
              decoded.incrementAndGet();
              return json.decode(bytes);
            });
    for (int i = 0; i < 50; i++) {
      other.put("k" + i, i);
    }
    client.map("m", Codec.utf8(), counting).follow(states::add);
    settle();
    other.put("k1", -1);
    other.remove("k2");
    settle();
    assertThat(states.getLast()).isEqualTo(other.all());
    assertThat(decoded).hasValue(51);
  }

  @Test
  void getsNoStateWhileItCannotDecode() {
    List<Optional<Integer>> values = new ArrayList<>();
    other.putAll(Map.of("a", 1, "b", 2));
    client.value("v", Integer.class).set(1);
    own.follow(states::add);
    client.value("v", Integer.class).follow(values::add);
    settle();
    client.map("m", String.class).put("a", "text");
    client.value("v", String.class).set("text");
    settle();
    assertThat(states).containsExactly(Map.of("a", 1, "b", 2));
    assertThat(values).containsExactly(Optional.of(1));

    other.put("a", 3);
    client.value("v", Integer.class).clear();
    settle();
    assertThat(states.getLast()).isEqualTo(Map.of("a", 3, "b", 2));
    assertThat(values).containsExactly(Optional.of(1), Optional.empty());
  }

  @Test
  @FaultsTest
  void endsWhenMapIsTooLarge() {
    DistributedMap<String, byte[]> large = cluster.member(1).map("l", Codec.utf8(), Codec.bytes());
    Subscription early = large.follow(state -> {});
    for (int i = 0; i < 33; i++) {
      large.put("k" + i, new byte[1 << 20]);
    }
    Subscription late = client.map("l", Codec.utf8(), Codec.bytes()).follow(state -> {});
    for (Subscription subscription : List.of(early, late)) {
      assertThatThrownBy(subscription.terminated()::join)
          .cause()
          .isInstanceOfSatisfying(
              RejectedException.class,
              e -> assertThat(e.reason()).isEqualTo(RejectedException.Reason.TOO_LARGE));
    }
    assertThat(client.map("l", String.class).register("small", "v").hold()).isNotNull();
  }

  private Subscription followSlowly(Duration time) {
    Subscription subscription =
        own.follow(state -> {
          sleep(time);
          states.add(state);
        });
    other.put("a", 1);
    cluster.advance(ofMillis(200));
    other.put("a", 2);
    assertThat(states).isEmpty();
    return subscription;
  }

  @Test
  void closeWaitsForRunningCallAndStartsNoOther() {
    followSlowly(ofMillis(900)).close();
    assertThat(states).hasSize(1);
    cluster.advance(ofSeconds(5));
    assertThat(states).hasSize(1);
  }

  @Test
  void closingInstanceWaitsForRunningCall() {
    followSlowly(ofMillis(900));
    client.close();
    assertThat(states).hasSize(1);
  }

  @Test
  void closeGivesUpOnBlockedCall() {
    followSlowly(ofSeconds(60)).close();
    assertThat(states).isEmpty();
  }

  @Test
  void listenerClosesItselfWithoutWaiting() {
    AtomicReference<Subscription> subscription = new AtomicReference<>();
    subscription.set(
        own.follow(state -> {
          subscription.get().close();
          states.add(state);
        }));
    cluster.advance(ofMillis(500));
    assertThat(states).hasSize(1);
  }
}
