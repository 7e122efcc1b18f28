package dev.balsa.fuzz.engine;

import static dev.balsa.core.Check.that;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.groups.journal.Journal;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.faults.CrashOutcome;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Changes the journal of two groups whose own files have lost their writes. A rejected journal
 * replays nothing, a replay writes only within a segment, and each group is then rejected or
 * usable.
 */
final class JournalTarget implements FuzzTarget {
  private static final LogSettings SETTINGS = LogTarget.SETTINGS;

  private final List<MemoryDisk> lost;
  private final ValidFiles valid;

  private record Groups(List<MemoryDisk> disks, Set<Integer> rejected) implements Journal.Disks {
    Groups(List<MemoryDisk> disks) {
      this(disks, new HashSet<>());
    }

    @Override
    public @Nullable Disk of(int group) {
      return group == 0 || group == 1 ? disks.get(group) : null;
    }

    @Override
    public void markRejected(int group, CorruptLogException cause) {
      that(group >= 0, "a group that cannot exist is marked");
      rejected.add(group);
    }
  }

  JournalTarget() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    Groups groups = new Groups(List.of(new MemoryDisk(), new MemoryDisk()));
    // Large segments delay the checkpoint, which would sync the files of the groups.
    try (Journal journal = Journal.open(disk, SETTINGS.withSizes(8192, 1000), groups);
        SegmentedLog first = journal.openLog(0, groups.disks.get(0), SETTINGS);
        SegmentedLog second = journal.openLog(1, groups.disks.get(1), SETTINGS)) {
      for (SegmentedLog log : List.of(first, second, first)) {
        Bytes command = Bytes.wrap(new byte[600 * (int) log.lastIndex()]);
        Entry entry = new Entry(log.lastIndex() + 1, 1, EntryKind.COMMAND, command);
        log.append(new HardState(1, 1), List.of(entry));
        log.sync();
      }
      lost =
          groups.disks.stream()
              .map(each -> each.afterPowerFailure(CrashOutcome.BYTES_LOST))
              .toList();
      valid = ValidFiles.on(disk.copy());
    }
    valid.files().keySet().removeIf(name -> !name.endsWith(".segment"));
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
    Groups groups = new Groups(lost.stream().map(MemoryDisk::copy).toList());
    int[] writes = {0};
    for (MemoryDisk disk : groups.disks) {
      disk.listen(operation -> {
        if (operation instanceof Operation.Write write) {
          long end = write.position() + write.bytes().length();
          that(write.position() >= 0 && end <= SETTINGS.segmentBytes(), "outside a segment");
          writes[0]++;
        }
      });
    }
    Journal opened;
    try {
      opened = Journal.open(valid.diskChangedBy(input), SETTINGS, groups);
    } catch (CorruptLogException declared) {
      that(writes[0] == 0, "a rejected journal was replayed");
      return false;
    }
    long entries = 0;
    try (Journal journal = opened) {
      for (int group = 0; group < 2; group++) {
        entries +=
            groups.rejected.contains(group) ? 0 : use(journal, group, groups.disks.get(group));
      }
    }
    return entries == 3 && opened.replayedWrites() > 0;
  }

  /** Returns the number of entries that the group has recovered. */
  private static long use(Journal journal, int group, Disk disk) throws IOException {
    SegmentedLog opened;
    try {
      opened = journal.openLog(group, disk, SETTINGS);
    } catch (CorruptLogException declared) {
      return 0;
    }
    try (SegmentedLog log = opened) {
      return LogTarget.use(log) - 1;
    }
  }
}
