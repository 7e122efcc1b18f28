package dev.balsa.log.segments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.log.CorruptLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests corruption, as opposed to crashes. A log either opens with all acknowledged data or is
 * rejected with a file, offset, and index, and the scanner agrees with recovery.
 */
public class CorruptionTest {
  private static final int SECTOR_BYTES = 512;
  private static final LogSettings SETTINGS = Workload.SETTINGS;

  private static Workload workload;

  @BeforeAll
  static void run() throws IOException {
    workload = Workload.run(4, 9);
    assertThat(segments(workload.disk)).hasSizeGreaterThan(3);
  }

  @Test
  @FaultsTest
  void rejectsBitFlipInAnySignificantByte() throws IOException {
    for (String name : segments(workload.disk)) {
      int used = usedBytes(name);
      BitSet counting = counting(name);
      for (int at = 0; at < 4096; at++) {
        int bit = at % 8;
        int position = at;
        Throwable rejection = openCorrupt(disk -> disk.bytes(name)[position] ^= (byte) (1 << bit));
        boolean counts = counting.get(at);
        // The first sector after the end could be a batch with a corrupt header, so it may be
        // rejected too.
        if (at < used || at >= used + SECTOR_BYTES) {
          assertThat(rejection != null)
              .as("%s: bit %d of byte %d flipped, %d bytes used", name, bit, at, used)
              .isEqualTo(counts);
        }
        if (rejection instanceof CorruptLogException corruption) {
          assertThat(corruption.file()).isIn(name, nextName(name));
          assertThat(corruption.offset())
              .isBetween(corruption.file().equals(name) ? at - 2048L : 0L, (long) at);
          assertThat(corruption.index()).isBetween(1L, highestIndex() + 1);
        }
      }
    }
  }

  @Test
  void rejectsZeroedSectorOrPage() throws IOException {
    for (String name : segments(workload.disk)) {
      for (int length : List.of(SECTOR_BYTES, 4096)) {
        for (int at = 0; at < usedBytes(name); at += length) {
          int from = at;
          assertThat(
                  openCorrupt(disk -> Arrays.fill(disk.bytes(name), from, from + length, (byte) 0)))
              .as("%s: %d zeros at %d", name, length, at)
              .isInstanceOf(CorruptLogException.class);
        }
      }
    }
  }

  @Test
  void rejectsLostWriteUnlessItLooksLikeTornTail() throws IOException {
    List<String> names = segments(workload.disk);
    for (String name : names) {
      boolean last = name.equals(names.getLast());
      boolean secondLast = name.equals(names.get(names.size() - 2));
      for (int at = SECTOR_BYTES; at < usedBytes(name); at += SECTOR_BYTES) {
        // The documented limitation of rule D2. The latest end mark may also be missing, because it
        // is written after the next segment.
        boolean looksTorn = (last || secondLast) && at >= lastBatch(name);
        int from = at;
        Throwable rejection =
            openCorrupt(disk -> unwrite(disk.bytes(name), from, SECTOR_BYTES), last && looksTorn);
        assertThat(rejection == null).as("%s: lost sector at %d", name, at).isEqualTo(looksTorn);
      }
    }
  }

  /**
   * The limitation of rule D2 applies: in the last batch, an older segment's sector at the same
   * position is indistinguishable from the old content of a recycled file.
   */
  @Test
  void neverAcceptsMisplacedSector() throws IOException {
    List<String> names = segments(workload.disk);
    String last = names.getLast();
    for (String from : names) {
      for (int source = 0; source < usedBytes(from); source += SECTOR_BYTES) {
        byte[] sector =
            Arrays.copyOfRange(workload.disk.bytes(from), source, source + SECTOR_BYTES);
        for (String to : names) {
          for (int target = 0; target < 4096; target += SECTOR_BYTES) {
            int place = target;
            boolean looksTorn =
                to.equals(last) && !from.equals(last) && place == source && place >= lastBatch(to);
            openCorrupt(
                disk -> System.arraycopy(sector, 0, disk.bytes(to), place, SECTOR_BYTES),
                looksTorn);
          }
        }
      }
    }
  }

  @Test
  void rejectsSwappedSectors() throws IOException {
    for (String name : segments(workload.disk)) {
      for (int at = SECTOR_BYTES; at + SECTOR_BYTES < usedBytes(name); at += SECTOR_BYTES) {
        int first = at;
        assertThat(
                openCorrupt(disk -> {
                  byte[] bytes = disk.bytes(name);
                  byte[] moved = Arrays.copyOfRange(bytes, first, first + SECTOR_BYTES);
                  System.arraycopy(bytes, first + SECTOR_BYTES, bytes, first, SECTOR_BYTES);
                  System.arraycopy(moved, 0, bytes, first + SECTOR_BYTES, SECTOR_BYTES);
                }))
            .as("%s: sectors exchanged at %d", name, at)
            .isInstanceOf(CorruptLogException.class);
      }
    }
  }

  @Test
  void rejectsSegmentOfWrongSize() throws IOException {
    for (String name : segments(workload.disk)) {
      for (int length : List.of(0, 1, 511, 512, 4095, 4097, 8192)) {
        assertThat(openCorrupt(disk -> disk.resize(name, length)))
            .as("%s: %d bytes long", name, length)
            .isInstanceOf(CorruptLogException.class)
            .hasMessageContaining(name);
      }
    }
  }

  /** B40: a gap between the existing segments and the start of the log. */
  @Test
  void rejectsMissingSegment() throws IOException {
    for (String name : segments(workload.disk)) {
      assertThat(openCorrupt(disk -> assertThatDeletes(disk, name)))
          .as("%s is missing", name)
          .isInstanceOf(CorruptLogException.class)
          .hasMessageContaining(name)
          .hasMessageContaining("missing");
    }
  }

  /**
   * The latest end mark may be missing, but the segment must still end where the next one begins.
   */
  @Test
  void rejectsSegmentThatEndsEarly() throws IOException {
    List<String> names = segments(workload.disk);
    String secondLast = names.get(names.size() - 2);
    int mark = lastBatch(secondLast);
    for (int at = SECTOR_BYTES; at < mark; at += SECTOR_BYTES) {
      int from = at;
      assertThat(
              openCorrupt(
                  disk -> unwrite(disk.bytes(secondLast), from, mark + SECTOR_BYTES - from)))
          .isInstanceOf(CorruptLogException.class)
          .hasMessageContaining("it does not continue where " + secondLast + " ends");
    }
  }

  @Test
  void rejectsRenamedSegment() throws IOException {
    List<String> names = segments(workload.disk);
    for (String from : names) {
      for (String to : names) {
        if (!from.equals(to)) {
          assertThat(openCorrupt(disk -> disk.put(to, workload.disk.bytes(from))))
              .isInstanceOf(CorruptLogException.class);
        }
      }
    }
  }

  @Test
  void rejectsSegmentOfAnotherDirectory() throws IOException {
    MemoryDisk foreign = workload.disk.copy();
    assertThatThrownBy(() -> SegmentedLog.open(foreign, SETTINGS.withOwner(8)))
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContaining("written by data directory 0000000000000007")
        .hasMessageContaining("this is 0000000000000008");
  }

  @Test
  void rejectionModifiesNothing() throws IOException {
    MemoryDisk disk = workload.disk.copy();
    String name = segments(disk).get(1);
    disk.bytes(name)[700] ^= 1;
    disk.put("0000000099.segment.new", new byte[5]);
    disk.listen(operation -> {
      if (operation.changes()) {
        throw new AssertionError(operation.toString());
      }
    });
    assertThatThrownBy(() -> SegmentedLog.open(disk, SETTINGS))
        .isInstanceOf(CorruptLogException.class);
  }

  private static Throwable openCorrupt(Consumer<MemoryDisk> corruption) throws IOException {
    return openCorrupt(corruption, false);
  }

  /** Returns why the log was rejected, or null if it opened with all acknowledged data. */
  private static Throwable openCorrupt(Consumer<MemoryDisk> corruption, boolean mayLoseLastBatch)
      throws IOException {
    MemoryDisk disk = workload.disk.copy();
    corruption.accept(disk);
    LogScanner.Verdict verdict = LogScanner.of(disk).verify();
    Throwable rejection =
        catchThrowable(() -> {
          try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
            State state = State.of(log);
            if (!mayLoseLastBatch) {
              assertThat(state).isEqualTo(workload.acked());
            }
            assertThat(verdict.lastIndex()).isEqualTo(log.lastIndex());
          }
        });
    if (rejection != null) {
      assertThat(rejection).isInstanceOf(CorruptLogException.class);
    }
    assertThat(verdict.isIntact()).as("%s", verdict).isEqualTo(rejection == null);
    return rejection;
  }

  private static void assertThatDeletes(MemoryDisk disk, String name) {
    assertThat(catchThrowable(() -> disk.delete(name))).isNull();
  }

  public static List<String> segments(MemoryDisk disk) throws IOException {
    return LogWalk.ids(disk, disk.list()).stream().map(SegmentHeader::fileName).toList();
  }

  private static String nextName(String name) {
    return SegmentHeader.fileName(SegmentHeader.idOf(name) + 1);
  }

  /** Returns the written length of a segment. */
  private static int usedBytes(String name) {
    SegmentImage image = image(name);
    Sectors sectors = new Sectors(SETTINGS.owner(), SegmentHeader.idOf(name));
    int used = image.content().limit();
    while (image.isUnwritten(sectors, used - Sectors.CONTENT_BYTES)) {
      used -= Sectors.CONTENT_BYTES;
    }
    return Sectors.position(used);
  }

  private static SegmentImage image(String name) {
    return new SegmentImage(ByteBuffer.wrap(workload.disk.bytes(name).clone()));
  }

  /** Returns the significant bytes of a file, which exclude stamps and batch padding. */
  private static BitSet counting(String name) {
    Checksum checksum = new Checksum(SETTINGS.owner(), SegmentHeader.idOf(name));
    ByteBuffer content = image(name).content();
    BitSet counting = new BitSet();
    counting.set(0, SegmentHeader.BYTES);
    int offset = SegmentHeader.BYTES;
    while (offset < content.limit()) {
      BatchFrame frame = BatchFrame.decode(content, offset, checksum);
      if (frame == null) {
        break;
      }
      for (int at = offset; at < frame.recordsEnd(); at++) {
        counting.set(Sectors.position(at));
      }
      offset = frame.end();
    }
    return counting;
  }

  /** Resets sectors to the unwritten state. */
  static void unwrite(byte[] file, int position, int length) {
    Arrays.fill(file, position, position + length, (byte) 0);
    new Sectors(SETTINGS.owner(), 0).fill(ByteBuffer.wrap(file).slice(position, length), position);
  }

  private static long highestIndex() {
    return workload.states.stream().mapToLong(state -> state.entries().size()).max().orElse(0);
  }

  private static int lastBatch(String name) {
    ByteBuffer content = image(name).content();
    int last = 0;
    for (int at = 0; at < content.limit(); at += Sectors.CONTENT_BYTES) {
      long id = SegmentHeader.idOf(name);
      if (BatchFrame.decode(content, at, new Checksum(SETTINGS.owner(), id)) != null) {
        last = Sectors.position(at);
      }
    }
    return last;
  }
}
