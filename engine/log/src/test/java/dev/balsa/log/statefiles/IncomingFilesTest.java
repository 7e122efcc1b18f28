package dev.balsa.log.statefiles;

import static dev.balsa.log.segments.SnapshotsTest.content;
import static dev.balsa.log.segments.SnapshotsTest.meta;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.log.segments.CrashPointsTest;
import dev.balsa.log.snapshots.Snapshots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class IncomingFilesTest {
  private static final int BYTES = 1500;
  private static final FileList OFFERED =
      new FileList(Stream.of("a", "b", "c").map(IncomingFilesTest::listed).toList());

  private final MemoryDisk disk = new MemoryDisk();

  private static ListedFile listed(String name) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes(name));
    return new ListedFile(name, BYTES, (int) checksum.getValue());
  }

  private static byte[] bytes(String name) {
    return content(name.charAt(0), BYTES);
  }

  private static Snapshots start(MemoryDisk disk) throws IOException {
    Snapshots snapshots = new Snapshots(disk, LogSettings.DEFAULT, reserve -> {}, null);
    snapshots.sweep();
    return snapshots;
  }

  private static FileList missing(IncomingFiles incoming, long index) throws IOException {
    return incoming
        .select(meta(index, 1), FileList.EMPTY, OFFERED, (own, offered) -> offered)
        .missing();
  }

  /** Fetches one more file with each of three snapshots. */
  private static void fetch(IncomingFiles incoming) throws IOException {
    for (long index = 1; index <= 3; index++) {
      ListedFile file = missing(incoming, index).files().getFirst();
      assertThat(incoming.write(file, bytes(file.name()), 0, 600)).isFalse();
      assertThat(incoming.write(file, bytes(file.name()), 600, BYTES - 600)).isTrue();
    }
  }

  /** Restarts, checks the files that count as arrived, and returns their names. */
  private static List<String> arrived(MemoryDisk left) throws IOException {
    FileList missing = missing(start(left).files().incoming(), 3);
    List<ListedFile> arrived = OFFERED.replace(missing.names(), List.of()).files();
    for (ListedFile file : arrived) {
      assertThat(left.bytes(file.fileName())).isEqualTo(bytes(file.name()));
    }
    assertThat(left.list()).filteredOn(ListedFile::isStateFile).hasSameSizeAs(arrived);
    return new FileList(arrived).names();
  }

  @Test
  void onlyIntactFilesHaveArrivedAfterCrashBeforeAnyOperation() throws IOException {
    IncomingFiles incoming = start(disk).files().incoming();
    List<Integer> keptAfterKill = new ArrayList<>();
    disk.listen(operation -> {
      if (operation.changes()) {
        for (CrashOutcome outcome : CrashPointsTest.FATES.subList(0, 4)) {
          arrived(disk.afterPowerFailure(outcome));
        }
        keptAfterKill.add(arrived(disk.copy()).size());
      }
    });
    fetch(incoming);
    assertThat(keptAfterKill).isSorted().contains(0, 1, 2);
    assertThat(arrived(disk.copy())).containsExactly("a", "b", "c");
    assertThat(arrived(disk.afterPowerFailure(CrashOutcome.ALL_LOST))).containsExactly("a", "b");
  }

  @Test
  void replacementOfListedFileIsDurable() throws IOException {
    Snapshots snapshots = start(disk);
    ListedFile lost = listed("a");
    snapshots.files().directory().setListed(new FileList(List.of(lost)));
    IncomingFiles incoming = snapshots.files().incoming();
    missing(incoming, 1);
    assertThat(incoming.write(lost, bytes("a"), 0, BYTES)).isTrue();
    assertThat(disk.afterPowerFailure(CrashOutcome.ALL_LOST).list()).contains(lost.fileName());
  }

  @Test
  void ignoresListWithAnyFlippedByte() throws IOException {
    fetch(start(disk).files().incoming());
    byte[] intact = disk.bytes("incoming.files");
    for (int at = 0; at < intact.length; at++) {
      byte[] corrupt = intact.clone();
      corrupt[at] ^= (byte) 0x81;
      MemoryDisk copy = disk.copy();
      copy.put("incoming.files", corrupt);
      start(copy);
      assertThat(copy.list()).as("byte %d", at).isEmpty();
    }
  }

  @Test
  void fullDiskAtAnyAllocationLeavesNothingBehind() throws IOException {
    AtomicInteger allowed = new AtomicInteger();
    disk.listen(operation -> {
      boolean allocates =
          operation instanceof Operation.Create || operation instanceof Operation.Write;
      if (allocates && allowed.decrementAndGet() < 0) {
        throw new DiskFullException("full");
      }
    });
    Snapshots snapshots = start(disk);
    // Each round creates and writes a list and a file.
    for (int allocations = 0; allocations < 3 * 4; allocations++) {
      allowed.set(allocations);
      assertThatThrownBy(() -> fetch(snapshots.files().incoming()))
          .isInstanceOf(DiskFullException.class);
      snapshots.files().incoming().clear();
      while (snapshots.files().directory().deleteUnused(0, 0)) {}
      assertThat(disk.list()).isEmpty();
    }
  }

  @Test
  void rejectsNameWithTwoContentsAndUnknownChoice() throws IOException {
    IncomingFiles incoming = start(disk).files().incoming();
    FileList own = new FileList(List.of(new ListedFile("b", BYTES, 0)));
    assertThatThrownBy(() -> incoming.select(meta(1, 1), own, OFFERED, (a, b) -> b))
        .hasMessage("two members have different contents in the state file b");
    assertThatThrownBy(
            () -> incoming.select(meta(1, 1), FileList.EMPTY, OFFERED, (a, b) -> List.of("x")))
        .hasMessage("the state machine chose an unknown file among [x]");
  }
}
