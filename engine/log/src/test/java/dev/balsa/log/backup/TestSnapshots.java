package dev.balsa.log.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.statefiles.FileDrafts;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.StateDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/** Writes snapshots whose state files contain their own names. */
final class TestSnapshots {
  private TestSnapshots() {}

  /** Replaces the latest snapshot, keeps those of its files that are named, and deletes others. */
  static void write(SegmentedLog log, SnapshotMeta meta, String content, String... files)
      throws IOException {
    StateDirectory directory = log.snapshots().files().directory();
    FileList before = log.snapshots().files().list();
    List<String> added = new ArrayList<>(List.of(files));
    added.removeAll(before.names());
    List<String> removed = new ArrayList<>(before.names());
    removed.removeAll(List.of(files));
    try (FileDrafts drafts = directory.newFiles()) {
      FileList list = before.replace(removed, create(drafts, added).files());
      try (SnapshotWriter writer =
          log.snapshots().create(meta, false, files.length == 0 ? null : list)) {
        writer.write(Bytes.utf8(content).toArray());
        writer.commit();
      }
    }
    for (String name : removed) {
      directory.deleteUnlessNeeded(name);
    }
  }

  static FileList create(FileDrafts drafts, List<String> names) throws IOException {
    for (String name : names) {
      try (OutputStream out = drafts.create(name)) {
        out.write(Bytes.utf8(name).toArray());
      }
    }
    return new FileList(drafts.finish());
  }
}
