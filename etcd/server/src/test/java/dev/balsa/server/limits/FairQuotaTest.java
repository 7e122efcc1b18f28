package dev.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.limits.FairQuota.Result;
import dev.balsa.server.limits.FairQuota.Share;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FairQuotaTest {
  @Test
  void enforcesCapacityAndReusesReleasedAmounts() {
    FairQuota quota = new FairQuota(10, 10);
    Share one = new Share();
    assertThat(quota.tryAcquire(one, 10)).isEqualTo(Result.ACQUIRED);
    assertThat(quota.tryAcquire(new Share(), 1)).isEqualTo(Result.FULL);
    assertThat(quota.taken()).isEqualTo(10);
    quota.release(one, 4);
    assertThat(one.held()).isEqualTo(6);
    assertThat(quota.tryAcquire(one, 4)).isEqualTo(Result.ACQUIRED);
  }

  @Test
  void largestHolderExceedsShareFirst() {
    FairQuota quota = new FairQuota(120, 5);
    Share greedy = new Share();
    assertThat(fill(quota, greedy)).as("alone").isEqualTo(60);
    Share second = new Share();
    assertThat(fill(quota, second)).as("limited to the free amount").isEqualTo(30);
    Share modest = new Share();
    assertThat(quota.tryAcquire(modest, 15))
        .as("a new client can acquire")
        .isEqualTo(Result.ACQUIRED);
    assertThat(quota.tryAcquire(greedy, 1)).isEqualTo(Result.OVER_SHARE);
    assertThat(quota.tryAcquire(second, 1)).isEqualTo(Result.OVER_SHARE);
    quota.release(greedy, 60);
    assertThat(quota.tryAcquire(second, 1)).as("capacity is free again").isEqualTo(Result.ACQUIRED);
  }

  @Test
  void grantsMinimumShareRegardlessOfOthers() {
    FairQuota quota = new FairQuota(100, 40);
    assertThat(quota.tryAcquire(new Share(), 80)).isEqualTo(Result.ACQUIRED);
    Share late = new Share();
    assertThat(quota.tryAcquire(late, 15)).isEqualTo(Result.ACQUIRED);
    assertThat(quota.tryAcquire(late, 5))
        .as("above the fair share, but below the minimum of 40")
        .isEqualTo(Result.ACQUIRED);
    assertThat(quota.tryAcquire(new Share(), 1)).isEqualTo(Result.FULL);
  }

  private static long fill(FairQuota quota, Share share) {
    while (quota.tryAcquire(share, 1) == Result.ACQUIRED) {
      assertThat(quota.taken()).isLessThanOrEqualTo(120);
    }
    return share.held();
  }

  @Test
  void rejectedClientNeverBlocksOthers() throws InterruptedException {
    FairQuota quota = new FairQuota(1024, 1024);
    assertThat(quota.tryAcquire(new Share(), 500)).isEqualTo(Result.ACQUIRED);
    Share mine = new Share();
    AtomicBoolean done = new AtomicBoolean();
    CountDownLatch asking = new CountDownLatch(1);
    Thread greedy =
        Thread.ofPlatform()
            .start(() -> {
              while (!done.get()) {
                assertThat(quota.tryAcquire(new Share(), 600)).isEqualTo(Result.FULL);
                asking.countDown();
              }
            });
    asking.await();
    int rejected = 0;
    for (int i = 0; i < 2_000_000; i++) {
      if (quota.tryAcquire(mine, 400) == Result.ACQUIRED) {
        quota.release(mine, 400);
      } else {
        rejected++;
      }
    }
    done.set(true);
    greedy.join();
    assertThat(rejected).isZero();
  }
}
