package dev.balsa.fuzz.engine;

import static dev.balsa.core.Check.that;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Raft;
import dev.balsa.core.Settings;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.segments.LogScrub;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotWriter;
import java.io.IOException;
import java.util.List;

/**
 * Changes the segments and the snapshot of a log. The log is either rejected and left as it was, or
 * usable: a core starts on it, and it can be read, scrubbed, extended and reopened. The scanner
 * must reach the same verdict.
 */
public final class LogTarget implements FuzzTarget {
  public static final LogSettings SETTINGS = new LogSettings(4096, 1000, 512, 200, 0, 512);
  public static final Configuration MEMBERS =
      new Configuration(
          List.of(1L, 2L),
          List.of(),
          List.of(3L),
          List.of(),
          List.of(new Configuration.Address(1, "a:1")));

  private final ValidFiles valid;

  LogTarget() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      fill(log);
    }
    valid = ValidFiles.on(disk);
    valid.files().keySet().removeIf(name -> !name.endsWith(".segment") && !name.endsWith(".snap"));
  }

  /** Writes votes, entries of each kind, truncations, a snapshot and a compaction. */
  public static void fill(SegmentedLog log) throws IOException {
    for (long term = 1; term <= 15; term++) {
      long first = term % 4 == 0 ? log.lastIndex() : log.lastIndex() + 1;
      log.append(
          new HardState(term, term % 3),
          term == 14 ? new LogId(19, 7) : null,
          List.of(
              new Entry(first, term, EntryKind.NO_OP, Bytes.EMPTY),
              Entry.of(first + 1, term, MEMBERS),
              new Entry(first + 2, term, EntryKind.COMMAND, Bytes.utf8("command"))));
      log.sync();
      if (term == 13) {
        try (SnapshotWriter out = log.snapshots().create(new SnapshotMeta(25, 9, MEMBERS))) {
          out.write(new byte[600]);
          out.commit();
        }
      }
    }
  }

  @Override
  public List<byte[]> seeds() {
    return valid.seeds();
  }

  @Override
  public int inputBytesMax() {
    return 128;
  }

  @Override
  public boolean run(byte[] input) throws IOException {
    MemoryDisk disk = valid.diskChangedBy(input);
    LogScanner.Verdict verdict;
    try {
      verdict = LogScanner.of(disk).verify();
    } catch (UnsupportedFormatException newer) {
      checkRejected(disk, input);
      return false;
    }
    SegmentedLog opened;
    try {
      opened = SegmentedLog.open(disk, SETTINGS);
    } catch (CorruptLogException e) {
      that(ValidFiles.on(disk).files().equals(valid.changedBy(input)), "a rejected log changed");
      // The scanner accepts any owner.
      that(!verdict.isIntact() || e.why().contains("directory"), "no corruption is listed");
      return false;
    }
    that(verdict.isIntact(), "a log with listed corruption was opened");
    long lastIndex;
    try (SegmentedLog log = opened) {
      lastIndex = use(log);
    }
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      that(log.lastIndex() == lastIndex, "a synced entry is missing");
    }
    return true;
  }

  private void checkRejected(MemoryDisk disk, byte[] input) throws IOException {
    try {
      SegmentedLog.open(disk, SETTINGS).close();
      that(false, "a log with an unsupported record was opened");
    } catch (CorruptLogException expected) {
      that(ValidFiles.on(disk).files().equals(valid.changedBy(input)), "a newer log was changed");
    }
  }

  /** Returns the index of the entry that it appends. */
  static long use(SegmentedLog log) throws IOException {
    Raft core = new Raft(1, MEMBERS, Settings.DEFAULT, 1, log.recovered(), 0);
    core.step(core.deadlineNanos(), List.of());
    for (long next = log.start().index() + 1; next <= log.lastIndex(); ) {
      List<Entry> entries = log.read(next, 1000);
      that(entries.getFirst().index() == next, "another entry was read");
      next += entries.size();
    }
    try (LogScrub scrub = log.scrub()) {
      do {
        scrub.step(LogScrub.BUFFER_BYTES);
      } while (!scrub.isBetweenRounds());
    }
    HardState stored = log.recovered().hardState();
    HardState state = stored.term() == 0 ? new HardState(1, 1) : stored;
    long index = log.lastIndex() + 1;
    log.append(state, List.of(new Entry(index, state.term(), EntryKind.NO_OP, Bytes.EMPTY)));
    log.sync();
    return index;
  }
}
