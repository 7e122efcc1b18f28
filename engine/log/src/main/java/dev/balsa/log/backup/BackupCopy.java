package dev.balsa.log.backup;

import static java.util.stream.Collectors.toSet;

import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.segments.LogWalk;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.ListedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Copies the log, the snapshot and the state files of a member, which may be running. */
public final class BackupCopy {
  /*
   * Nothing is hard-linked, because a link would share later damage with the member. A running
   * member modifies its files concurrently, so the copy is verified as at startup and retried if
   * verification fails. The snapshot is copied after the segments, so that it is at least as recent
   * as the start of the copied log. A retry keeps the state files, whose names determine their
   * contents, so each attempt has less to copy.
   */

  private static final int ATTEMPTS_MAX = 10;
  private static final int OPEN_FILES_MAX = 256;

  private final Disk from;
  private final Disk to;
  private final ByteBuffer buffer = ByteBuffer.allocate(64 << 10);

  private BackupCopy(Disk from, Disk to) {
    this.from = from;
    this.to = to;
  }

  /**
   * Copies a member's files to an empty disk, and verifies every byte of the copy. Does not sync.
   *
   * @return the contents of the copy
   * @throws CorruptLogException if the member's data is corrupt
   */
  public static LogScanner.Verdict copy(Disk from, Disk to) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return new BackupCopy(from, to).attempt();
      } catch (NoSuchFileException deleted) {
        if (attempt == ATTEMPTS_MAX) {
          throw new IOException(
              "the member replaces its files faster than they can be copied; back up to a"
                  + " faster volume, or use 'balsa snapshot save'",
              deleted);
        }
      } catch (CorruptLogException changedMeanwhile) {
        if (attempt == ATTEMPTS_MAX) {
          throw changedMeanwhile;
        }
      }
    }
  }

  private LogScanner.Verdict attempt() throws IOException {
    delete(name -> !ListedFile.isStateFile(name));
    copySegments();
    for (String name : from.list()) {
      if (SnapshotHeader.isSnapshot(name) || (FileList.isList(name) && !name.endsWith(".new"))) {
        copyFile(name);
      }
    }
    LogScanner copy = LogScanner.of(to);
    LogScanner.Verdict verdict = verifyLog(copy);
    copyStateFiles(verdict.files());
    requireIntact(copy.verifyFiles(verdict.files(), /* readsContents= */ false));
    return verdict;
  }

  static LogScanner.Verdict verifyLog(LogScanner scanner) throws IOException {
    LogScanner.Verdict verdict = scanner.verify();
    requireIntact(verdict.findings());
    return verdict;
  }

  static void requireIntact(List<? extends LogItem> findings) throws CorruptLogException {
    for (LogItem finding : findings) {
      if (finding instanceof LogItem.Corruption corruption) {
        throw corruption.toException();
      }
    }
  }

  private void copySegments() throws IOException {
    List<Long> ids = LogWalk.ids(from, from.list());
    long id = ids.getFirst();
    while (id <= ids.getLast()) {
      boolean wasOpen = id == ids.getLast();
      String name = SegmentHeader.fileName(id);
      copyFile(name);
      if (wasOpen) {
        ids = LogWalk.ids(from, from.list());
      }
      if (!wasOpen || id == ids.getLast()) {
        id++;
      } else {
        // The member finished the segment during the copy, so it is copied again.
        to.delete(name);
      }
    }
  }

  /**
   * Makes the state files of the copy those of the list, except for any that the member has lost.
   *
   * @throws NoSuchFileException if the member has replaced one; all others have been copied
   */
  private void copyStateFiles(FileList list) throws IOException {
    Set<String> listed = list.files().stream().map(ListedFile::fileName).collect(toSet());
    delete(name -> ListedFile.isStateFile(name) && !listed.contains(name));
    Set<String> copied = Set.copyOf(to.list());
    // Small files tend to be replaced soonest.
    List<ListedFile> wanted =
        list.files().stream()
            .filter(file -> !copied.contains(file.fileName()))
            .sorted(Comparator.comparingLong(ListedFile::sizeBytes))
            .toList();
    Set<ListedFile> missing = new HashSet<>();
    for (int i = 0; i < wanted.size(); i += OPEN_FILES_MAX) {
      copyTogether(wanted.subList(i, Math.min(wanted.size(), i + OPEN_FILES_MAX)), missing);
    }
    if (!missing.isEmpty() && Collections.disjoint(missing, LogScanner.of(from).files().files())) {
      throw new NoSuchFileException(missing.iterator().next().fileName());
    }
  }

  /** Opens all files first, so that they remain readable if the member deletes them. */
  private void copyTogether(List<ListedFile> files, Set<ListedFile> missing) throws IOException {
    Map<ListedFile, Disk.File> open = new LinkedHashMap<>();
    try {
      for (ListedFile file : files) {
        try {
          open.put(file, from.open(file.fileName()));
        } catch (NoSuchFileException deleted) {
          missing.add(file);
        }
      }
      for (Map.Entry<ListedFile, Disk.File> each : open.entrySet()) {
        String name = each.getKey().fileName();
        write(each.getValue(), name);
        FileList one = new FileList(List.of(each.getKey()));
        var corruption = LogScanner.of(to).verifyFiles(one, /* readsContents= */ true);
        if (!corruption.isEmpty()) {
          to.delete(name);
          requireIntact(corruption);
        }
      }
    } finally {
      for (Disk.File file : open.values()) {
        file.close();
      }
    }
  }

  private void copyFile(String name) throws IOException {
    try (Disk.File source = from.open(name)) {
      write(source, name);
    }
  }

  private void write(Disk.File source, String name) throws IOException {
    try (Disk.File target = to.create(name)) {
      for (long at = 0; source.read(at, buffer.clear()) > 0; at += buffer.limit()) {
        target.write(at, buffer.flip());
      }
    }
  }

  private void delete(Predicate<String> isObsolete) throws IOException {
    for (String name : to.list()) {
      if (isObsolete.test(name)) {
        to.delete(name);
      }
    }
  }
}
