package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.TestCluster;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that {@code terminated()} keeps nothing per call, and isolates its callers. */
@FaultsTest
class TerminatedTest {
  private final TestCluster cluster = new TestCluster(1, 1);

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  enum Kind {
    MEMBER,
    CLIENT,
    MEMBER_SUBSCRIPTION,
    CLIENT_SUBSCRIPTION,
    MEMBER_REGISTRATION,
    CLIENT_REGISTRATION
  }

  private record Source(Supplier<CompletableFuture<Void>> terminated, Runnable close) {}

  private Source open(Kind kind) {
    Balsa balsa = kind.name().startsWith("MEMBER") ? cluster.member(1) : cluster.client();
    var map = balsa.map("m", String.class);
    return switch (kind) {
      case MEMBER, CLIENT -> new Source(balsa::terminated, balsa::close);
      case MEMBER_SUBSCRIPTION, CLIENT_SUBSCRIPTION -> {
        var subscription = map.follow(state -> {});
        yield new Source(subscription::terminated, subscription::close);
      }
      case MEMBER_REGISTRATION, CLIENT_REGISTRATION -> {
        var registration = map.register("k", "v");
        yield new Source(registration::terminated, registration::close);
      }
    };
  }

  @ParameterizedTest
  @EnumSource
  void pollsAndTimedWaitsKeepNothing(Kind kind) {
    var terminated = open(kind).terminated;
    List<WeakReference<Object>> returned = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      returned.add(new WeakReference<>(terminated.get()));
      assertThatThrownBy(() -> terminated.get().get(1, MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      assertThatThrownBy(() -> terminated.get().orTimeout(1, MILLISECONDS).join())
          .hasCauseInstanceOf(TimeoutException.class);
      terminated.get().completeOnTimeout(null, 1, MILLISECONDS).join();
      assertThat(terminated.get().copy().cancel(true)).isTrue();
    }
    System.gc();
    assertThat(returned.stream().map(WeakReference::get).distinct().count()).isOne();
    assertThat(terminated.get().getNumberOfDependents()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void noCallerAffectsAnother(Kind kind) {
    Source source = open(kind);
    CompletableFuture<Void> other = source.terminated.get();
    source.terminated.get().cancel(true);
    source.terminated.get().complete(null);
    source.terminated.get().completeExceptionally(new IllegalStateException());
    source.terminated.get().obtrudeValue(null);
    source.terminated.get().obtrudeException(new IllegalStateException());
    source.terminated.get().completeAsync(() -> null, Runnable::run).join();
    assertThat(other).isNotDone();
    source.close.run();
    cluster.advance(ofSeconds(1));
    assertThat(other).isCompleted();
    assertThat(source.terminated.get()).isCompleted();
  }

  @ParameterizedTest
  @EnumSource
  void actionsOfDroppedFuturesRunWhileAnotherBlocks(Kind kind) {
    Source source = open(kind);
    var terminated = source.terminated;
    Runnable block = () -> cluster.advance(ofSeconds(5));
    List<CompletableFuture<?>> dependents = new ArrayList<>();
    var _ = terminated.get().thenRun(block);
    dependents.add(terminated.get().thenRun(() -> {}));
    dependents.add(terminated.get().copy());
    dependents.add(CompletableFuture.allOf(terminated.get(), terminated.get()));
    dependents.add(CompletableFuture.anyOf(new CompletableFuture<>(), terminated.get()));
    var _ = terminated.get().thenRun(block);
    System.gc();
    source.close.run();
    cluster.advance(ofMillis(100));
    assertThat(dependents).allMatch(CompletableFuture::isDone);
  }
}
