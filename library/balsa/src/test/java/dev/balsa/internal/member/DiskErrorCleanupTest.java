package dev.balsa.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Clusters;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.internal.settings.StoreMemory;
import dev.balsa.testing.Await;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.SystemTest;
import dev.balsa.testing.TinyTables;
import dev.balsa.testing.filesystem.MemoryVolume;
import java.io.IOException;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@SystemTest
@CampaignPart("models")
final class DiskErrorCleanupTest {
  private static final int KIB = 1 << 10;
  private static final String VALUE = "v".repeat(2 * KIB);

  private static Set<Thread> before = Set.of();

  @BeforeAll
  static void recordThreads() {
    before = Thread.getAllStackTraces().keySet();
  }

  /** Waits once for all seeds, because the shared threads end only when they have been idle. */
  @AfterAll
  static void noThreadRemains() {
    Await.until(
        "the members' threads have ended",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(
                    thread -> thread.getName().startsWith("balsa-") && !before.contains(thread)));
  }

  static LongStream seeds() {
    return Seeds.take(Effort.choose(30, 60, 2000));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void closeLeavesNoFileOpenWhereverTheDiskFailed(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    // The first steps belong to the start; segments, snapshots and tables follow.
    AtomicInteger stepsLeft = new AtomicInteger(random.nextInt(random.nextBoolean() ? 80 : 600));
    boolean staysBroken = random.nextBoolean();
    MemoryVolume volume = new MemoryVolume();
    volume.listen((step, needsSpace) -> {
      int left = stepsLeft.getAndDecrement();
      if (left == 0 || (left < 0 && staysBroken)) {
        throw new IOException("Input/output error: " + step);
      }
    });
    MemberConfig cluster =
        Clusters.of(1).settings(smallFiles()).directory(volume.root().resolve("data"));

    try (EmbeddedMember member = cluster.start(1)) {
      for (int key = 0; stepsLeft.get() >= 0; key++) {
        member.value("key-" + key, String.class).set(VALUE);
      }
    } catch (BalsaStartException | RequestFailedException stopped) {
      assertThat(stepsLeft).as("the steps before the error, after " + stopped).hasValueLessThan(0);
    }

    assertThat(volume.openFiles()).isEmpty();
  }

  private static MemberSettings smallFiles() {
    MemberSettings base = Clusters.SETTINGS;
    return base.withStore(base.store().withCommandBytesMax(4 * KIB))
        .withConsensus(base.consensus().withCommandBytes(4 * KIB, KIB * KIB))
        .withLog(base.log().withSizes(64 * KIB, 16 * KIB))
        .withSnapshots(base.snapshots().withLog(16 * KIB, 0))
        .withMemory(new StoreMemory(0, TinyTables.CACHE_BYTES, TinyTables.SPILL_BYTES));
  }
}
