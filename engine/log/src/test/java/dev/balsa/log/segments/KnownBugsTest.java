package dev.balsa.log.segments;

import static dev.balsa.log.segments.SegmentedLogTest.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Regression tests for known bugs in other systems and in Balsa's predecessor. A prefix such as
 * {@code b13} is the bug's number in the package {@code dev.balsa.simulator.stories}.
 */
class KnownBugsTest {
  private static final LogSettings SETTINGS = Workload.SETTINGS;
  private static final String SEGMENT = "0000000001.segment";

  /**
   * A follower truncated and appended in two steps, and a crash between them lost committed
   * entries.
   */
  @Test
  void b13TruncateAndAppendIsOneWrite() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    List<Operation> operations = new ArrayList<>();
    MemoryDisk before;
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      log.append(new HardState(1, 1), commands(1, 10, 1, "old"));
      log.sync();
      before = disk.copy();
      disk.listen(operations::add);
      log.append(new HardState(2, 0), commands(5, 7, 2, "new"));
      log.sync();
    }
    assertThat(operations).hasSize(2);
    Operation.Write write = (Operation.Write) operations.getFirst();
    for (int cut = 0; cut <= write.bytes().length(); cut++) {
      MemoryDisk killed = before.copy();
      killed.redo(write, cut);
      try (SegmentedLog log = SegmentedLog.open(killed, SETTINGS)) {
        List<Entry> entries = State.of(log).entries();
        assertThat(entries.subList(0, 4)).isEqualTo(commands(1, 4, 1, "old"));
        List<Entry> rest = entries.subList(4, entries.size());
        boolean old = rest.equals(commands(5, 10, 1, "old"));
        assertThat(old || rest.equals(commands(5, entries.size(), 2, "new"))).isTrue();
        assertThat(entries.size()).isBetween(old ? 10 : 5, 10);
      }
    }
  }

  /** The log is never rewritten in place: the old file is unchanged until the copy is renamed. */
  @Test
  void b39RecoveryNeverOverwritesValidData() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      log.append(new HardState(1, 1), commands(1, 3, 1, "a"));
      log.sync();
    }
    MemoryDisk again = disk.copy();
    byte[] old = disk.bytes(SEGMENT).clone();
    again.listen(operation -> {
      if (operation instanceof Operation.Rename) {
        throw new IOException("stopped before the renaming");
      }
    });
    assertThatThrownBy(() -> SegmentedLog.open(again, SETTINGS)).hasMessageContaining("stopped");
    assertThat(again.bytes(SEGMENT)).isEqualTo(old);
  }

  /** Truncates at every index and rolls over at every offset, reopening the log each time. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void b45TruncatesAndRollsAtEveryOffset(int part) throws IOException {
    for (int length = part * 64; length < part * 64 + 64; length += 7) {
      for (int cutAt = 1; cutAt <= 14; cutAt += 1 + length % 3) {
        cutAndRoll(length, cutAt);
      }
    }
  }

  private static void cutAndRoll(int length, int cutAt) throws IOException {
    MemoryDisk disk = new MemoryDisk();
    State state = State.EMPTY.with(new HardState(1, 1));
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      log.append(state.hardState(), List.of());
      state = append(log, state, commands(1, 14, 1, "x".repeat(length)), 3);
      log.append(new HardState(2, 1), List.of());
      state = state.with(new HardState(2, 1));
      state = append(log, state, commands(cutAt, cutAt + 9, 2, "y".repeat(600)), 2);
      assertThat(State.of(log).entries()).isEqualTo(state.entries());
    }
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      assertThat(State.of(log)).as("length %d, cut at %d", length, cutAt).isEqualTo(state);
    }
  }

  private static State append(SegmentedLog log, State from, List<Entry> entries, int atOnce)
      throws IOException {
    State state = from;
    for (int i = 0; i < entries.size(); i += atOnce) {
      List<Entry> some = entries.subList(i, Math.min(entries.size(), i + atOnce));
      log.append(null, some);
      log.sync();
      for (Entry entry : some) {
        state = state.with(entry);
      }
    }
    return state;
  }

  /** Tears the last record at every byte. This was fatal in the predecessor. */
  @Test
  void b47RemovesPartialLastRecord() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    List<Operation> operations = new ArrayList<>();
    MemoryDisk before;
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      log.append(new HardState(1, 1), commands(1, 2, 1, "acknowledged"));
      log.sync();
      before = disk.copy();
      disk.listen(operations::add);
      log.append(null, commands(3, 3, 1, "x".repeat(700)));
      log.sync();
    }
    Operation.Write write = (Operation.Write) operations.getFirst();
    for (int cut = 0; cut <= write.bytes().length(); cut++) {
      MemoryDisk killed = before.copy();
      killed.redo(write, cut);
      int records = LogRecord.HEAD_BYTES + "x".repeat(700).length() + 1;
      int whole = Sectors.position(BatchFrame.HEAD_BYTES + records);
      try (SegmentedLog log = SegmentedLog.open(killed, SETTINGS)) {
        assertThat(log.lastIndex()).as("cut at %d", cut).isEqualTo(cut < whole ? 2 : 3);
      }
    }
  }

  /** The predecessor truncated and rewrote its file, so a kill in between reset term 19 to 0. */
  @Test
  void termNeverDecreases() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    List<Long> synced = new ArrayList<>();
    List<Operation> operations = new ArrayList<>();
    long[] term = {0};
    disk.listen(operation -> {
      if (operation.changes()) {
        operations.add(operation);
        synced.add(term[0]);
      }
    });
    for (int start = 0; start < 3; start++) {
      try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
        for (int i = 0; i < 7; i++) {
          log.append(new HardState(term[0] + 1, 2), List.of());
          log.sync();
          term[0]++;
        }
      }
    }
    MemoryDisk again = new MemoryDisk();
    for (int i = 0; i < operations.size(); i++) {
      for (MemoryDisk left :
          List.of(again.copy(), again.afterPowerFailure(CrashOutcome.ALL_LOST))) {
        try (SegmentedLog log = SegmentedLog.open(left, SETTINGS)) {
          assertThat(log.recovered().hardState().term())
              .isBetween(synced.get(i), synced.get(i) + 1);
        }
      }
      again.redo(operations.get(i));
    }
  }

  /**
   * A command may contain any bytes, including line feeds, the log's magic number, or a whole
   * batch.
   */
  @Test
  void payloadIsNeverMistakenForFraming() throws IOException {
    MemoryDisk other = new MemoryDisk();
    try (SegmentedLog log = SegmentedLog.open(other, SETTINGS)) {
      log.append(new HardState(10, 10), commands(1, 4, 10, "\n\n"));
      log.sync();
    }
    byte[] file = other.bytes(SEGMENT);
    MemoryDisk disk = new MemoryDisk();
    List<Entry> entries = new ArrayList<>();
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      log.append(new HardState(10, 10), List.of());
      for (int i = 0; i < 12; i++) {
        byte[] payload = Arrays.copyOfRange(file, 512 + i * 37, 512 + i * 37 + 1500);
        entries.add(new Entry(i + 1, 10, EntryKind.COMMAND, Bytes.wrap(payload)));
        log.append(null, List.of(entries.getLast()));
        log.sync();
      }
    }
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      assertThat(State.of(log).entries()).isEqualTo(entries);
    }
  }

  /** The predecessor reread the whole log after every five writes. */
  @Test
  void writeCostIsIndependentOfLogSize() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    LogSettings settings = SETTINGS.withSizes(1 << 16, 1800);
    try (SegmentedLog log = SegmentedLog.open(disk, settings)) {
      log.append(new HardState(1, 1), List.of());
      for (int i = 1; i <= 1000; i++) {
        List<Operation> operations = new ArrayList<>();
        disk.listen(operations::add);
        log.append(null, commands(i, i, 1, "x"));
        log.sync();
        assertThat(operations).noneMatch(Operation.Read.class::isInstance);
        long writes = operations.stream().filter(Operation.Write.class::isInstance).count();
        // One write, plus those for the next segment: 64 KiB in 4 KiB pages, a header, and an end
        // mark.
        assertThat(writes).isBetween(1L, 1L + 16 + 2);
      }
    }
  }

  private static List<Entry> commands(long from, long to, long term, String text) {
    List<Entry> entries = new ArrayList<>();
    for (long index = from; index <= to; index++) {
      entries.add(command(index, term, text + index));
    }
    return entries;
  }
}
