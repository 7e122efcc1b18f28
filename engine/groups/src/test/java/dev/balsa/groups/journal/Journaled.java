package dev.balsa.groups.journal;

import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.PrefixDisk;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.segments.Workload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The logs of two groups on one disk, with the journal that they share. */
public final class Journaled implements AutoCloseable {
  static final List<Integer> GROUPS = List.of(3, 4);
  private static final String JOURNAL = "journal.";

  public final Journal journal;
  public final List<SegmentedLog> logs = new ArrayList<>();
  private final Disk disk;

  private Journaled(Disk disk) throws IOException {
    this.disk = disk;
    this.journal = Journal.open(PrefixDisk.of(disk, JOURNAL), Workload.SETTINGS, disks(disk));
  }

  public static Journaled open(Disk disk) throws IOException {
    Journaled opened = new Journaled(disk);
    for (int group : GROUPS) {
      opened.logs.add(opened.openLog(group));
    }
    return opened;
  }

  /** Opens or reopens the log of a group. */
  public SegmentedLog openLog(int group) throws IOException {
    return journal.openLog(group, files(disk, group), Workload.SETTINGS);
  }

  static Disk files(Disk disk, int group) {
    return PrefixDisk.of(disk, group + ".");
  }

  /** Returns the number of journal segments. */
  public static long segments(Disk disk) throws IOException {
    return PrefixDisk.of(disk, JOURNAL).list().stream()
        .filter(name -> SegmentHeader.idOf(name) > 0)
        .count();
  }

  private static Journal.Disks disks(Disk disk) {
    return new Journal.Disks() {
      @Override
      public Disk of(int group) {
        return files(disk, group);
      }

      @Override
      public void markRejected(int group, CorruptLogException reason) {
        throw new AssertionError("group " + group + " must not be rejected", reason);
      }
    };
  }

  @Override
  public void close() throws IOException {
    for (SegmentedLog log : logs) {
      log.close();
    }
    journal.close();
  }
}
