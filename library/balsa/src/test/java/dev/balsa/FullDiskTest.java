package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Fills the small file systems of members, and checks that they recover when space is freed. */
@EnabledOnOs(OS.LINUX)
@SystemTest
class FullDiskTest {
  private static final int MIB = 1 << 20;
  private static final int DISK_MEBIBYTES = 24;
  private static final int TRIES_MAX = 1000;
  private static final String VALUE = "v".repeat(200_000);

  @TempDir Path root;

  private final List<String> acknowledged = new ArrayList<>();

  private static MemberSettings memberSettings() {
    return Clusters.SETTINGS.withLog(Clusters.SETTINGS.log().withSizes(4 * MIB, 2 * MIB));
  }

  private void write(EmbeddedMember balsa) {
    String key = "key-" + acknowledged.size();
    balsa.value(key, String.class).set(key + VALUE);
    acknowledged.add(key);
  }

  /** Writes until a write is rejected for lack of space. */
  private void writeUntilFull(EmbeddedMember balsa) {
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      try {
        write(balsa);
      } catch (RejectedException rejected) {
        if (rejected.reason() == RejectedException.Reason.NO_SPACE) {
          assertThat(rejected).hasMessageContaining("free disk space");
          return;
        }
      } catch (UnknownOutcomeException leadershipChanged) {
        // Retry with the same value.
      }
    }
    throw new AssertionError("the disk was never full");
  }

  /** Retries a write until it succeeds. */
  private void writeWhenThereIsSpace(EmbeddedMember balsa) {
    Await.until(
        "a write succeeds",
        () -> {
          try {
            write(balsa);
            return true;
          } catch (RequestFailedException notYet) {
            return false;
          }
        });
  }

  private void assertAllThere(EmbeddedMember balsa) {
    for (String key : acknowledged) {
      assertThat(balsa.value(key, String.class).get()).isEqualTo(key + VALUE);
    }
  }

  @Test
  void singleMemberRejectsWritesServesReadsAndRecovers() throws Exception {
    Path data = root.resolve("data");
    MemberConfig cluster = Clusters.of(1).directory(data).settings(memberSettings());
    try (SmallDisk disk = SmallDisk.at(data, DISK_MEBIBYTES)) {
      try (EmbeddedMember balsa = cluster.start(1)) {
        assertThat(balsa.waitUntilReady(Await.TIMEOUT)).isTrue();
        write(balsa);
        disk.fill();
        writeUntilFull(balsa);
        assertAllThere(balsa);
        assertThatThrownBy(() -> write(balsa)).isInstanceOf(RejectedException.class);
        disk.free();
        writeWhenThereIsSpace(balsa);
        disk.fill();
        writeUntilFull(balsa);
        disk.fill();
      }
      try (EmbeddedMember again = cluster.start(1)) {
        assertThat(again.waitUntilReady(Await.TIMEOUT)).isTrue();
        assertAllThere(again);
        disk.free();
        writeWhenThereIsSpace(again);
        assertAllThere(again);
        assertThat(again.raftNode().terminated()).isNotDone();
      }
    }
  }

  @Test
  void fullLeaderTransfersLeadershipAndFullMajorityRejectsWrites() throws Exception {
    List<SmallDisk> disks = new ArrayList<>();
    try {
      for (int member = 1; member <= 3; member++) {
        disks.add(SmallDisk.at(root.resolve("member-" + member), DISK_MEBIBYTES));
      }
      try (ThreeMembers members =
          ThreeMembers.start(root, cluster -> cluster.settings(memberSettings()))) {
        int full = members.leader();
        disks.get(full - 1).fill();
        while (members.leader() == full) {
          writeWhenThereIsSpace(members.get(full % 3 + 1));
        }
        int second = members.leader();
        for (int i = 0; i < 10; i++) {
          writeWhenThereIsSpace(members.get(second));
        }
        assertThatThrownBy(() -> write(members.get(full)))
            .isInstanceOf(RejectedException.class)
            .hasMessageContaining("try another member");
        assertThat(members.leader()).isEqualTo(second);
        disks.get(second - 1).fill();
        int third = 6 - full - second;
        writeUntilFull(members.get(third));
        assertThat(members.leader()).isEqualTo(third);
        assertAllThere(members.get(third));
        disks.get(full - 1).free();
        writeWhenThereIsSpace(members.get(third));
        disks.get(second - 1).free();
        writeWhenThereIsSpace(members.get(third));
        members.all().forEach(this::assertAllThere);
        assertThat(members.all())
            .allSatisfy(each -> assertThat(each.raftNode().terminated()).isNotDone());
      }
    } finally {
      for (SmallDisk disk : disks) {
        disk.close();
      }
    }
  }

  /** Writes and syncs of /proc/self/mem fail with errors whose text does not mention space. */
  @Test
  void writeThatFailsWithAnyTextMeansAFullDiskIfNoSpaceIsFree() throws IOException {
    try (SmallDisk volume = SmallDisk.at(root.resolve("volume"), DISK_MEBIBYTES)) {
      Files.createSymbolicLink(root.resolve("volume/failing"), Path.of("/proc/self/mem"));
      Disk disk = FileDisk.at(root.resolve("volume"));
      Disk.File file = disk.openForWriting("failing");
      try (file) {
        assertThatThrownBy(() -> file.write(0, ByteBuffer.allocate(1)))
            .isExactlyInstanceOf(IOException.class);

        volume.fill();
        assertThatThrownBy(() -> file.write(0, ByteBuffer.allocate(1)))
            .isInstanceOf(DiskFullException.class);
        assertThatThrownBy(file::sync).isExactlyInstanceOf(IOException.class);
      }
      assertThatThrownBy(() -> file.write(0, ByteBuffer.allocate(1)))
          .isInstanceOf(ClosedChannelException.class);
      assertThatThrownBy(() -> disk.create("failing"))
          .isInstanceOf(FileAlreadyExistsException.class);
      assertThatThrownBy(() -> disk.create("absent/file")).isInstanceOf(NoSuchFileException.class);
    }
  }
}
