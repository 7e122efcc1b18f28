package dev.balsa.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.ThreeMembers;
import dev.balsa.codec.Codec;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.kv.StoreLimits;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberSettingsTest {
  private static final long MIB = 1 << 20;

  @Test
  void memoryLimitsFitInHeap() {
    for (long heapBytes = 64 * MIB; heapBytes <= 64 * 1024 * MIB; heapBytes *= 2) {
      MemberSettings memberSettings = MemberSettings.forHeap(heapBytes);
      memberSettings.checkStoreFits(heapBytes);
      long bytes =
          memberSettings.memory().heapBytes(memberSettings.store().memoryQuotaBytes())
              + memberSettings.node().queues().proposalBytesMax()
              + memberSettings.node().queues().peerBytesMax()
              + memberSettings.consensus().recentBytesMax()
              + memberSettings.log().tailBytesMax()
              + memberSettings.sessions().bytesMax();
      assertThat(bytes).as("with a heap of %d bytes", heapBytes).isLessThan(heapBytes * 3 / 4);
    }
  }

  /** The receiver drops the chunks that exceed its queue, and they would be sent again. */
  @Test
  void snapshotWindowFitsInReceiversQueue() {
    for (long heapBytes = 64 * MIB; heapBytes <= 64 * 1024 * MIB; heapBytes *= 2) {
      MemberSettings memberSettings = MemberSettings.forHeap(heapBytes);
      SnapshotLimits.Sending sending = memberSettings.snapshots().sending();
      assertThat((sending.chunksInFlight() + 1L) * sending.chunkBytes())
          .as("with a heap of %d bytes", heapBytes)
          .isLessThan(memberSettings.node().queues().peerBytesMax());
    }
  }

  @Test
  void largeHeapUsesDefaultLimits() {
    MemberSettings memberSettings = MemberSettings.forHeap(8 * 1024 * MIB);
    assertThat(memberSettings.store()).isEqualTo(StoreLimits.DEFAULT);
    assertThat(memberSettings.memory()).isEqualTo(new StoreMemory(256 * MIB, 32 * MIB, 16 * MIB));
    assertThat(memberSettings.node()).isEqualTo(NodeLimits.DEFAULT);
    assertThat(memberSettings.snapshots()).isEqualTo(SnapshotLimits.DEFAULT);
  }

  @Test
  void leaseMustBeTwoSecondsToTenMinutes() {
    assertThat(MemberSettings.DEFAULT.withLeaseSeconds(2).withLeaseSeconds(600).leaseSeconds())
        .isEqualTo(600);
    for (int seconds : new int[] {1, 601}) {
      assertThatThrownBy(() -> MemberSettings.DEFAULT.withLeaseSeconds(seconds))
          .hasMessageContaining("from 2 to 600");
    }
  }

  private static MemberSettings withQuota(MemberSettings settings, long bytes) {
    return settings.withStore(settings.store().withStoreBytesMax(bytes));
  }

  @Test
  @SystemTest
  void restartingOneMemberLowersAndRaisesTheQuotaOfTheCluster(@TempDir Path root) throws Exception {
    byte[] value = new byte[1_200_000];
    try (ThreeMembers members =
        ThreeMembers.start(
            root, cluster -> cluster.settings(withQuota(cluster.memberSettings(), 8 * MIB)))) {
      EmbeddedMember writer = members.get(members.leader());
      int follower = (int) writer.self().id() % 3 + 1;
      DistributedMap<String, byte[]> map = writer.map("m", Codec.utf8(), Codec.bytes());
      map.put("a", value);

      members.stop(follower);
      members.start(follower, withQuota(writer.memberSettings(), 2 * MIB));
      Await.until("the quota is lowered", () -> writer.store().view().quotaBytes() == 2 * MIB);
      assertThatThrownBy(() -> map.put("b", value))
          .isInstanceOfSatisfying(
              RejectedException.class,
              e -> assertThat(e.reason()).isEqualTo(RejectedException.Reason.NO_SPACE));

      members.stop(follower);
      members.start(follower);
      Await.until("the quota is raised", () -> writer.store().view().quotaBytes() == 8 * MIB);
      map.put("b", value);
    }
  }
}
