package dev.balsa.log.statefiles;

import static dev.balsa.log.segments.SnapshotsTest.content;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateDirectoryTest {
  private final MemoryDisk disk = new MemoryDisk();
  private final StateDirectory directory = new StateDirectory(disk);
  private final List<Operation> operations = new ArrayList<>();

  private static FileList write(StateDirectory into, int bytes, String... names)
      throws IOException {
    try (FileDrafts drafts = into.newFiles()) {
      for (String name : names) {
        try (OutputStream out = drafts.create(name)) {
          out.write(content(1, bytes));
        }
      }
      FileList list = new FileList(drafts.finish());
      into.setListed(list);
      return list;
    }
  }

  private static byte[] read(StateFiles files, String name) {
    ByteBuffer into = ByteBuffer.allocate((int) files.sizeBytes(name));
    files.read(name, 0, into);
    return into.array();
  }

  private long count(Class<? extends Operation> type) {
    return operations.stream().filter(type::isInstance).count();
  }

  @Test
  void syncsEveryMebibyteAndListsTheChecksum() throws IOException {
    disk.listen(operations::add);
    int bytes = (2 << 20) + 5;
    FileList list = write(directory, bytes, "a");
    CRC32C crc = new CRC32C();
    crc.update(content(1, bytes));
    assertThat(list.files()).containsExactly(new ListedFile("a", bytes, (int) crc.getValue()));
    assertThat(count(Operation.Sync.class)).isEqualTo(3);
    assertThat(read(directory.open(list), "a")).isEqualTo(content(1, bytes));
    assertThat(directory.writtenBytes()).isEqualTo(bytes);
  }

  @Test
  void rejectsAFileThatReadsBackDifferently() {
    disk.listen(operation -> {
      if (operation instanceof Operation.Sync) {
        disk.bytes("a.state")[3] ^= 1;
      }
    });
    assertThatThrownBy(() -> write(directory, 10, "a"))
        .isInstanceOf(CorruptSnapshotException.class);
  }

  @Test
  void aFailedWriteCannotBeIgnored() throws IOException {
    try (FileDrafts drafts = directory.newFiles()) {
      OutputStream out = drafts.create("a");
      disk.listen(operation -> {
        throw new IOException("failed");
      });
      assertThatThrownBy(out::close).hasMessage("failed");
      disk.listen(operations::add);
      assertThatThrownBy(drafts::finish).hasMessageContaining("not written completely");
    }
    assertThat(disk.list()).isEmpty();
  }

  @Test
  void deletesOnlyWhatIsUnlistedUnpinnedAndIdle() throws IOException {
    StateFiles old = directory.open(write(directory, 10, "a"));
    StateFiles.Pin first = old.pin();
    StateFiles.Pin second = old.pin();
    write(directory, 10, "b");
    first.close();
    first.close();
    assertThat(directory.deleteUnused(0, 0)).isFalse();
    second.close();
    assertThat(directory.deleteUnused(100, 10)).isFalse();
    assertThat(read(old, "a")).hasSize(10);
    assertThat(directory.deleteUnused(110, 10)).isFalse();
    assertThat(directory.deleteUnused(119, 10)).isFalse();
    assertThat(directory.unlistedBytes()).isEqualTo(10);
    assertThat(directory.deleteUnused(120, 10)).isTrue();
    assertThat(disk.list()).containsExactly("b.state");
    assertThat(directory.hasUnlisted()).isFalse();
    assertThatThrownBy(() -> read(old, "a")).isInstanceOf(DeletedFileException.class);
    assertThatThrownBy(old::pin).isInstanceOf(DeletedFileException.class);
    assertThat(directory.corruptFiles()).isEmpty();
  }

  @Test
  void reportsMissingAndShortFilesUntilTheyAreRepaired() throws IOException {
    FileList list = write(directory, 10, "a", "b", "c");
    disk.delete("a.state");
    disk.resize("b.state", 9);
    disk.put("unlisted.state", new byte[1]);
    StateDirectory restarted = new StateDirectory(disk);
    restarted.sweep(list);
    assertThat(disk.list()).containsExactly("b.state", "c.state");
    assertThat(restarted.corruptFiles()).map(CorruptFileException::name).containsExactly("a", "b");
    StateFiles files = restarted.open(list);
    assertThatThrownBy(() -> read(files, "a")).hasMessageContaining("a is corrupt: it is missing");
    assertThatThrownBy(() -> read(files, "b")).hasMessageContaining("ends before byte 10");
    disk.put("b.state", content(1, 10));
    restarted.repaired("b");
    assertThat(read(files, "b")).isEqualTo(content(1, 10));
    assertThat(restarted.corruptFiles()).map(CorruptFileException::name).containsExactly("a");
  }

  @Test
  void keepsOnlyTheMostRecentlyReadFilesOpen() throws IOException {
    String[] names =
        IntStream.rangeClosed(0, StateDirectory.OPEN_FILES_MAX)
            .mapToObj(i -> "f" + i)
            .toArray(String[]::new);
    StateFiles files = directory.open(write(directory, 1, names));
    List.of(names).forEach(name -> read(files, name));
    disk.listen(operations::add);
    read(files, "f1");
    assertThat(count(Operation.Open.class)).isZero();
    read(files, "f0");
    assertThat(count(Operation.Open.class)).isEqualTo(1);
  }

  @Test
  void anInterruptedThreadReadsAndStaysInterrupted(@TempDir Path path) throws IOException {
    try (StateDirectory real = new StateDirectory(FileDisk.at(path))) {
      StateFiles files = real.open(write(real, 10, "a"));
      for (int i = 0; i < 2; i++) {
        Thread.currentThread().interrupt();
        byte[] bytes = read(files, "a");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(bytes).isEqualTo(content(1, 10));
      }
    }
  }

  @Test
  void anInterruptDuringAReadIsNotCorruption() throws IOException {
    StateFiles files = directory.open(write(directory, 10, "a"));
    AtomicInteger reads = new AtomicInteger();
    disk.listen(operation -> {
      if (operation instanceof Operation.Read && reads.incrementAndGet() % 2 == 1) {
        Thread.currentThread().interrupt();
        throw new ClosedByInterruptException();
      }
    });
    for (int i = 0; i < 2; i++) {
      byte[] bytes = read(files, "a");
      assertThat(Thread.interrupted()).isTrue();
      assertThat(bytes).isEqualTo(content(1, 10));
    }
  }
}
