package dev.balsa.cli.backup;

import dev.balsa.log.Disk;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.server.migration.EtcdImport;
import dev.balsa.server.migration.SnapshotDownload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The snapshots in a directory, which are named after the time at which they were started.
 *
 * @param keep the number of snapshots to retain, at least 1
 */
record SnapshotSeries(Path directory, int keep) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final String NAME = "snapshot-\\d{8}T\\d{6}Z\\.db";

  SnapshotSeries {
    if (keep < 1) {
      throw new IllegalArgumentException("--keep is " + keep + "; it must be at least 1");
    }
  }

  Path file(Instant time) {
    return directory.resolve("snapshot-" + TIME.format(time) + ".db");
  }

  /**
   * Deletes the oldest snapshots and interrupted downloads, and returns the remaining snapshots.
   * One with a higher revision than the new one remains, because the cluster has lost its data.
   *
   * @param saved the new snapshot, which is retained even if the clock has moved backward
   */
  List<Path> prune(Path saved) throws IOException {
    Disk disk = FileDisk.at(directory);
    for (Path partial : matching(NAME + "\\..*\\Q" + SnapshotDownload.PARTIAL + "\\E")) {
      disk.delete(partial.getFileName().toString());
    }
    List<Path> others = matching(NAME).stream().filter(each -> !each.equals(saved)).toList();
    long revision = EtcdImport.revisionOf(saved);
    for (Path old : others.subList(0, Math.max(0, others.size() - (keep - 1)))) {
      if (!isAhead(old, revision)) {
        disk.delete(old.getFileName().toString());
      }
    }
    return matching(NAME);
  }

  private static boolean isAhead(Path snapshot, long revision) {
    try {
      return EtcdImport.revisionOf(snapshot) > revision;
    } catch (IOException unusable) {
      return false;
    }
  }

  private List<Path> matching(String pattern) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().matches(pattern))
          .sorted(Comparator.naturalOrder())
          .toList();
    }
  }
}
