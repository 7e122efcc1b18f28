package dev.balsa.simulator.machine;

import dev.balsa.core.Entry;
import dev.balsa.groups.journal.Journal;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.PrefixDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.simulator.disk.SimDisk;
import dev.balsa.simulator.invariants.InvariantViolation;
import dev.balsa.simulator.marks.SimMarks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A recovered log and all its entries.
 *
 * @param marks the rare events that occurred during recovery
 */
public record OpenedLog(SegmentedLog log, List<Entry> entries, List<String> marks) {
  /** The prefix of the journal's file names. */
  static final String JOURNAL = "journal.";

  /** Returns whether the logs exist, so that a start needs no disk space. */
  static boolean exists(SimDisk disk, boolean journaled) {
    List<String> segments =
        disk.files().keySet().stream().filter(name -> name.endsWith(".segment")).toList();
    return segments.stream().anyMatch(name -> !name.startsWith(JOURNAL))
        && (!journaled || segments.stream().anyMatch(name -> name.startsWith(JOURNAL)));
  }

  /** Recovers a member's log, using its journal if it has one. */
  public static OpenedLog of(SimDisk disk, LogSettings settings, long member, boolean journaled)
      throws IOException {
    return journaled ? journaled(disk, settings, member) : of(disk, settings, member);
  }

  /** Recovers the log of a member that has no journal. */
  public static OpenedLog of(SimDisk disk, LogSettings settings, long member) throws IOException {
    return of(SegmentedLog.open(disk, settings), member, List.of());
  }

  private static OpenedLog journaled(SimDisk disk, LogSettings settings, long member)
      throws IOException {
    Disk files = PrefixDisk.without(disk, JOURNAL);
    Journal journal =
        Journal.open(PrefixDisk.of(disk, JOURNAL), settings, new OneGroup(files, member));
    List<String> marks = new ArrayList<>();
    if (journal.replayedWrites() > 0) {
      marks.add(SimMarks.JOURNAL_REDONE);
    }
    if (disk.list().stream().anyMatch(name -> name.startsWith(JOURNAL) && name.endsWith(".snap"))) {
      marks.add(SimMarks.JOURNAL_SHORTENED);
    }
    return of(journal.openLog(settings.group(), files, settings), member, marks);
  }

  private record OneGroup(Disk files, long member) implements Journal.Disks {
    @Override
    public Disk of(int group) {
      return files;
    }

    @Override
    public void markRejected(int group, CorruptLogException reason) {
      throw new InvariantViolation(
          "a crash does not corrupt the log",
          "the journal of member " + member + ": " + reason.getMessage());
    }
  }

  private static OpenedLog of(SegmentedLog log, long member, List<String> marks)
      throws IOException {
    long start = log.recovered().start().index();
    long last = log.recovered().lastIndex();
    List<Entry> entries = new ArrayList<>();
    while (start + entries.size() < last) {
      List<Entry> more = log.read(start + entries.size() + 1, 1 << 20);
      if (more.isEmpty()) {
        throw new InvariantViolation(
            "synced data survives a restart",
            "member "
                + member
                + " recovers "
                + last
                + " entries but can read only "
                + entries.size());
      }
      entries.addAll(more);
    }
    return new OpenedLog(log, entries, marks);
  }
}
