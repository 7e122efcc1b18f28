package dev.balsa.log.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.core.ClusterLevel;
import dev.balsa.log.Disk;
import dev.balsa.log.directory.DataDirectoryException.Problem;
import dev.balsa.log.disk.Checksum;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.segments.Workload;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule D4: one of the two slots is always intact. */
class IdentityFileTest {
  private static final Path NOWHERE = Path.of("data");
  private static final Bootstrap BOOTSTRAP = Bootstrap.of(1, List.of(1L, 2L, 3L));

  /** A write that stops here leaves the new checksum with the old content. */
  private static final int TORN_BYTES = 12;

  @Test
  @FaultsTest
  void bootCounterNeverRegressesAfterCrash() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    List<Operation> operations = new ArrayList<>();
    List<Long> bootsBefore = new ArrayList<>();
    long[] boots = {0};
    disk.listen(operation -> {
      if (operation.changes()) {
        operations.add(operation);
        bootsBefore.add(boots[0]);
      }
    });
    for (int start = 0; start < 6; start++) {
      boots[0] = open(disk).identity().bootCounter();
    }
    MemoryDisk again = new MemoryDisk();
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      int bytes = operation instanceof Operation.Write write ? write.bytes().length() : 0;
      for (int cut = 0; cut <= bytes; cut += cut < 96 ? 1 : 61) {
        MemoryDisk killed = again.copy();
        if (bytes > 0) {
          killed.redo(operation, cut);
        }
        assertOpens(killed.copy(), bootsBefore.get(i));
        for (int seed = 0; seed < 4; seed++) {
          assertOpens(killed.afterPowerFailure(CrashOutcome.random(seed)), bootsBefore.get(i));
        }
        assertOpens(killed.afterPowerFailure(CrashOutcome.ALL_LOST), bootsBefore.get(i));
        assertOpens(killed.afterPowerFailure(CrashOutcome.BYTES_LOST), bootsBefore.get(i));
      }
      again.redo(operation);
    }
  }

  @Test
  void survivesBitFlipInOneSlotWithoutReusingCounter() throws IOException {
    for (String slot : List.of("identity.a", "identity.b")) {
      for (int at = 0; at < 64; at++) {
        MemoryDisk disk = new MemoryDisk();
        for (int start = 0; start < 5; start++) {
          assertThat(open(disk).identity().bootCounter()).isEqualTo(start + 1);
        }
        disk.bytes(slot)[at] ^= (byte) (1 << at % 8);
        assertThat(open(disk).identity().bootCounter()).isBetween(6L, 7L);
        assertThat(open(disk).identity().bootCounter()).isBetween(7L, 8L);
      }
    }
  }

  @Test
  void rejectsTwoCorruptSlots() throws IOException {
    for (int at = 0; at < 64; at++) {
      MemoryDisk disk = new MemoryDisk();
      open(disk);
      disk.bytes("identity.a")[at] ^= 1;
      disk.bytes("identity.b")[at] ^= 1;
      assertThat(((DataDirectoryException) catchThrowable(() -> open(disk))).problem())
          .isInstanceOf(Problem.Corrupt.class);
    }
  }

  @Test
  void rejectsCorruptSoleSlotIfLogExists() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    open(disk);
    SegmentedLog.open(disk, Workload.SETTINGS).close();
    disk.delete("identity.b");
    disk.resize("identity.a", 63);
    assertThat(((DataDirectoryException) catchThrowable(() -> open(disk))).problem())
        .isEqualTo(new Problem.Corrupt("identity.a", "cannot be read (wrong length or checksum)"));
  }

  @Test
  void rejectsMissingLogSeenAtEarlierStart() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    open(disk);
    SegmentedLog.open(disk, Workload.SETTINGS).close();
    open(disk);
    disk.delete("0000000001.segment");
    assertThat(((DataDirectoryException) catchThrowable(() -> open(disk))).problem())
        .isEqualTo(new Problem.LogMissing());
  }

  /**
   * A killed process can leave a readable but unsynced slot, which a power failure at the next
   * start discards.
   */
  @Test
  void powerFailureAfterKillNeverRegressesCounter() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    for (int start = 0; start < 4; start++) {
      open(disk);
    }
    List<Operation> first = operations(disk.copy());
    MemoryDisk before = disk.copy();
    for (int i = 0; i <= first.size(); i++) {
      List<Operation> second = operations(before.copy());
      MemoryDisk again = before.copy();
      for (int j = 0; j <= second.size(); j++) {
        for (CrashOutcome fate :
            List.of(
                CrashOutcome.ALL_LOST,
                CrashOutcome.ALL_KEPT,
                CrashOutcome.BYTES_LOST,
                CrashOutcome.NAMES_LOST)) {
          long boot = open(again.afterPowerFailure(fate)).identity().bootCounter();
          assertThat(boot).isGreaterThan(4 + (i == first.size() ? 1 : 0));
        }
        if (j < second.size() && second.get(j) instanceof Operation.Write write) {
          MemoryDisk torn = again.copy();
          torn.redo(write, write.bytes().length() / 2);
          assertThat(open(torn.afterPowerFailure(CrashOutcome.ALL_KEPT)).identity().bootCounter())
              .isGreaterThan(4 + (i == first.size() ? 1 : 0));
        }
        if (j < second.size()) {
          again.redo(second.get(j));
        }
      }
      if (i < first.size()) {
        before.redo(first.get(i));
      }
    }
  }

  @Test
  void survivesPowerFailureAfterRepeatedKills() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    killRepeatedly(disk, 0, 2);
    killRepeatedly(disk, open(disk).identity().bootCounter(), 3);
  }

  /** Tries every sequence of starts that complete or are killed, and then cuts the power. */
  private static void killRepeatedly(MemoryDisk disk, long usedBoot, int starts)
      throws IOException {
    for (CrashOutcome fate :
        List.of(CrashOutcome.ALL_LOST, CrashOutcome.END_LOST, CrashOutcome.NAMES_LOST)) {
      assertThat(open(disk.afterPowerFailure(fate)).identity().bootCounter())
          .isGreaterThan(usedBoot);
    }
    if (starts == 0) {
      return;
    }
    MemoryDisk replayed = disk.copy();
    for (Operation operation : operations(disk.copy())) {
      if (operation instanceof Operation.Write write) {
        MemoryDisk torn = replayed.copy();
        torn.redo(write, TORN_BYTES);
        killRepeatedly(torn, usedBoot, starts - 1);
      }
      replayed.redo(operation);
      killRepeatedly(replayed, usedBoot, starts - 1);
    }
    MemoryDisk completed = disk.copy();
    killRepeatedly(completed, open(completed).identity().bootCounter(), starts - 1);
  }

  @Test
  void storesRecentIncarnationIds() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    long[] next = {100};
    Identity last = null;
    for (int start = 1; start <= 40; start++) {
      Identity now =
          IdentityFile.open(
                  disk, NOWHERE, 1, 2, BOOTSTRAP, ClusterLevel.LATEST, false, () -> next[0] += 2)
              .identity();
      assertThat(now.incarnations())
          .hasSize(Math.min(start, Identity.INCARNATIONS_MAX))
          .doesNotHaveDuplicates();
      if (last != null) {
        assertThat(now.incarnationAt(start - 1L))
            .isEqualTo(last.incarnationAt(start - 1L))
            .isNotZero();
      }
      last = now;
    }
    assertThat(last.incarnationAt(41)).isZero();
    assertThat(last.incarnationAt(8)).isZero();
    assertThat(last.incarnationAt(9)).isNotZero();
    disk.bytes("identity.a")[0] ^= 1;
    disk.bytes("identity.b")[1000] ^= 0;
    Identity torn = open(disk).identity();
    assertThat(torn.bootCounter()).isBetween(41L, 42L);
    assertThat(torn.incarnationAt(torn.bootCounter() - 1))
        .satisfiesAnyOf(
            life -> assertThat(life).isZero(),
            life -> assertThat(torn.bootCounter()).isEqualTo(41));
  }

  @Test
  void persistsKnownPeers() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    List<KnownPeer> known = new ArrayList<>();
    for (long member = 1; member <= KnownPeer.MAX; member++) {
      known.add(new KnownPeer(member, 10 * member, 1, 5));
    }
    open(disk).storeKnownPeers(known);
    disk = disk.afterPowerFailure(CrashOutcome.ALL_LOST);
    assertThat(open(disk).knownPeers()).isEqualTo(known);
    known.add(new KnownPeer(99, 1, 1, 5));
    IdentityFile file = open(disk);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> file.storeKnownPeers(known))
        .withMessageContaining("limit of 20");
  }

  @Test
  void keepsBootstrapOfFirstStart() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    open(disk);
    Bootstrap other = Bootstrap.of(1, List.of(2L));
    for (String slot : List.of("none", "identity.a", "identity.b")) {
      MemoryDisk after = disk.afterPowerFailure(CrashOutcome.ALL_LOST);
      if (!slot.equals("none")) {
        after.bytes(slot)[20] ^= 1;
      }
      IdentityFile file =
          IdentityFile.open(after, NOWHERE, 1, 2, other, ClusterLevel.LATEST, false, () -> 3);
      assertThat(file.bootstrap()).isEqualTo(BOOTSTRAP).isNotEqualTo(other);
      assertThat(file.identity().bootstrapId()).isEqualTo(BOOTSTRAP.id());
    }
  }

  @Test
  void joiningClusterIsPermanent() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    IdentityFile file =
        IdentityFile.open(
            disk, NOWHERE, 1, 2, Bootstrap.JOINING, ClusterLevel.LATEST, false, () -> 3);
    assertThat(file.bootstrap()).isEqualTo(Bootstrap.JOINING);
    file.joined(7);
    file.joined(7);
    assertThatIllegalStateException().isThrownBy(() -> file.joined(8)).withMessageContaining("07");
    for (String slot : List.of("identity.a", "identity.b")) {
      MemoryDisk after = disk.afterPowerFailure(CrashOutcome.ALL_LOST);
      after.bytes(slot)[20] ^= 1;
      assertThat(open(after).bootstrap()).isEqualTo(new Bootstrap(7, List.of()));
    }
  }

  @Test
  void recoveriesFromSameDataFormDifferentClusters() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    open(disk).storeKnownPeers(List.of(new KnownPeer(3, 30, 1, 5)));
    Set<Long> ids = new HashSet<>(Set.of(BOOTSTRAP.id()));
    for (long seed = 1; seed <= 10; seed++) {
      MemoryDisk copy = disk.copy();
      IdentityFile file = open(copy);
      file.recover(9, List.of(2L), new Random(seed)::nextLong);
      assertThat(file.knownPeers()).isEmpty();
      Bootstrap now =
          IdentityFile.open(
                  copy, NOWHERE, 9, 2, Bootstrap.JOINING, ClusterLevel.LATEST, false, () -> 3)
              .bootstrap();
      assertThat(now.voters()).containsExactly(2L);
      assertThat(ids.add(now.id())).isTrue();
    }
  }

  @Test
  void fencedDirectoryCannotBeReopened() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    IdentityFile file = open(disk);
    file.fence(new FencedDirectory(FencedDirectory.Cause.OLD_COPY, 3));
    MemoryDisk after = disk.afterPowerFailure(CrashOutcome.ALL_LOST);
    for (String slot : List.of("none", "identity.a", "identity.b")) {
      if (!slot.equals("none")) {
        after.bytes(slot)[20] ^= 1;
      }
      DataDirectoryException rejected = (DataDirectoryException) catchThrowable(() -> open(after));
      assertThat(rejected.problem())
          .isEqualTo(new Problem.Fenced(new FencedDirectory(FencedDirectory.Cause.OLD_COPY, 3)));
      assertThat(rejected)
          .hasMessageContaining("was permanently fenced by member 3: it is a stale copy");
      if (!slot.equals("none")) {
        after.bytes(slot)[20] ^= 1;
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"2, 1024", "127, 4096", "1000, 8192"})
  void rejectsHigherLevelOfAnySize(int level, int bytes) throws IOException {
    MemoryDisk disk = new MemoryDisk();
    ByteBuffer slot = ByteBuffer.allocate(bytes);
    slot.putLong(0x42414c5341494454L).putInt(0).putInt(level).clear();
    slot.putInt(8, new Checksum(0, 0).of(slot, 12, bytes));
    for (String name : List.of("identity.a", "identity.b")) {
      try (Disk.File file = disk.create(name)) {
        file.write(0, slot.duplicate());
      }
    }
    DataDirectoryException rejected = (DataDirectoryException) catchThrowable(() -> open(disk));
    assertThat(rejected.problem()).isInstanceOf(Problem.OtherVersion.class);
    assertThat(rejected).hasMessageContaining("identity.a is at cluster level " + level);
  }

  /** A slot that is corrupted after every start never holds the only copy of the latest counter. */
  @Test
  void bootCounterNeverRepeatsUnderRepeatedCorruption() throws IOException {
    for (String slot : List.of("identity.a", "identity.b")) {
      MemoryDisk disk = new MemoryDisk();
      long last = open(disk).identity().bootCounter();
      for (int start = 0; start < 10; start++) {
        disk.bytes(slot)[100] ^= 1;
        long now = open(disk).identity().bootCounter();
        assertThat(now).isGreaterThan(last);
        last = now;
      }
    }
  }

  private static List<Operation> operations(MemoryDisk disk) throws IOException {
    List<Operation> operations = new ArrayList<>();
    disk.listen(operation -> {
      if (operation.changes()) {
        operations.add(operation);
      }
    });
    open(disk);
    return operations;
  }

  private static void assertOpens(MemoryDisk disk, long atLeast) throws IOException {
    long boot = open(disk).identity().bootCounter();
    assertThat(boot).isBetween(atLeast + 1, atLeast + 3);
    assertThat(open(disk.afterPowerFailure(CrashOutcome.ALL_LOST)).identity().bootCounter())
        .isGreaterThan(boot);
  }

  private static IdentityFile open(MemoryDisk disk) throws IOException {
    return IdentityFile.open(disk, NOWHERE, 1, 2, BOOTSTRAP, ClusterLevel.LATEST, false, () -> 3);
  }
}
