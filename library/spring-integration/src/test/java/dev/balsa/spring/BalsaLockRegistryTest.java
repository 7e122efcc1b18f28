package dev.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

@BalsaTest(members = 3)
class BalsaLockRegistryTest {
  @Test
  void anotherMemberWaitsForTheSameKeyOnly(TestCluster cluster) throws Exception {
    var first = new BalsaLockRegistry(cluster.member(1));
    var second = new BalsaLockRegistry(cluster.member(2));
    Duration patience = Duration.ofSeconds(30);

    assertThat(first.obtain("orders/7").tryLock()).isTrue();
    assertThatThrownBy(() -> second.executeLocked("orders/7", patience, () -> "ran"))
        .isInstanceOf(TimeoutException.class);
    assertThat(second.executeLocked("orders", patience, () -> "ran")).isEqualTo("ran");

    first.obtain("orders/7").unlock();
    assertThat(second.executeLocked("orders/7", patience, () -> "ran")).isEqualTo("ran");
  }

  @Test
  void aLockIsReentrantAndIsTheLibrarysOwn(TestCluster cluster) {
    var registry = new BalsaLockRegistry(cluster.member(1));

    assertThat(registry.obtain("export").tryLock()).isTrue();
    assertThat(registry.obtain("export").tryLock()).isTrue();
    registry.obtain("export").unlock();

    assertThat(cluster.member(2).lock("export").tryLock()).isFalse();
  }

  @Test
  void aKeyThatIsNoStringIsRejected(TestCluster cluster) {
    assertThatThrownBy(() -> new BalsaLockRegistry(cluster.member(1)).obtain(new Object()))
        .hasMessageContaining("must be a String");
  }
}
