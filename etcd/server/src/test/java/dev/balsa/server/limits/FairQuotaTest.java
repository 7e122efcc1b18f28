package dev.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.limits.FairQuota.Answer;
import dev.balsa.server.limits.FairQuota.Share;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FairQuotaTest {
  @Test
  void enforcesCapacityAndReusesReleasedAmounts() {
    FairQuota quota = new FairQuota(10, 10);
    Share one = new Share();
    assertThat(quota.take(one, 10)).isEqualTo(Answer.TAKEN);
    assertThat(quota.take(new Share(), 1)).isEqualTo(Answer.FULL);
    assertThat(quota.taken()).isEqualTo(10);
    quota.giveBack(one, 4);
    assertThat(one.held()).isEqualTo(6);
    assertThat(quota.take(one, 4)).isEqualTo(Answer.TAKEN);
  }

  @Test
  void largestHolderExceedsShareFirst() {
    FairQuota quota = new FairQuota(120, 5);
    Share greedy = new Share();
    assertThat(fill(quota, greedy)).as("alone").isEqualTo(60);
    Share second = new Share();
    assertThat(fill(quota, second)).as("limited to the free amount").isEqualTo(30);
    Share modest = new Share();
    assertThat(quota.take(modest, 15)).as("a new client can acquire").isEqualTo(Answer.TAKEN);
    assertThat(quota.take(greedy, 1)).isEqualTo(Answer.OVER_SHARE);
    assertThat(quota.take(second, 1)).isEqualTo(Answer.OVER_SHARE);
    quota.giveBack(greedy, 60);
    assertThat(quota.take(second, 1)).as("capacity is free again").isEqualTo(Answer.TAKEN);
  }

  @Test
  void grantsMinimumShareRegardlessOfOthers() {
    FairQuota quota = new FairQuota(100, 40);
    assertThat(quota.take(new Share(), 80)).isEqualTo(Answer.TAKEN);
    Share late = new Share();
    assertThat(quota.take(late, 15)).isEqualTo(Answer.TAKEN);
    assertThat(quota.take(late, 5))
        .as("above the fair share, but below the minimum of 40")
        .isEqualTo(Answer.TAKEN);
    assertThat(quota.take(new Share(), 1)).isEqualTo(Answer.FULL);
  }

  private static long fill(FairQuota quota, Share share) {
    while (quota.take(share, 1) == Answer.TAKEN) {
      assertThat(quota.taken()).isLessThanOrEqualTo(120);
    }
    return share.held();
  }

  @Test
  void rejectedClientNeverBlocksOthers() throws InterruptedException {
    FairQuota quota = new FairQuota(1024, 1024);
    assertThat(quota.take(new Share(), 500)).isEqualTo(Answer.TAKEN);
    Share mine = new Share();
    AtomicBoolean done = new AtomicBoolean();
    CountDownLatch asking = new CountDownLatch(1);
    Thread greedy =
        Thread.ofPlatform()
            .start(() -> {
              while (!done.get()) {
                assertThat(quota.take(new Share(), 600)).isEqualTo(Answer.FULL);
                asking.countDown();
              }
            });
    asking.await();
    int refused = 0;
    for (int i = 0; i < 2_000_000; i++) {
      if (quota.take(mine, 400) == Answer.TAKEN) {
        quota.giveBack(mine, 400);
      } else {
        refused++;
      }
    }
    done.set(true);
    greedy.join();
    assertThat(refused).isZero();
  }
}
