package dev.balsa.log.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.snapshots.SnapshotScan;
import dev.balsa.log.snapshots.SnapshotWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/**
 * A first member of a new cluster that begins with data. Each member makes its own directory from
 * the same data. Members that began with other data, or with none, refuse each other, as do the
 * members of the cluster that the data come from, and those of another restore of the same data.
 *
 * @param directory its data directory, which must be missing or empty
 * @param clusterId the id of the new cluster; it may be that of the former one
 * @param member its number
 * @param voters all first members with their addresses, ascending
 * @param settings the settings of its log
 */
public record NewMember(
    Path directory,
    long clusterId,
    long member,
    List<Configuration.Address> voters,
    LogSettings settings) {
  private static final int UNSYNCED_BYTES_MAX = 4 << 20;

  /** Writes the content of a snapshot. */
  public interface Content {
    /** Writes all of it, and leaves the stream open. */
    void writeTo(OutputStream out) throws IOException;
  }

  private interface Filling {
    void fill(SegmentedLog log) throws IOException;
  }

  /** Copies the list. */
  public NewMember {
    voters = List.copyOf(voters);
  }

  /**
   * Checks the directory early, before a long preparation of the data.
   *
   * @throws IllegalArgumentException if it is not empty
   */
  public void requireEmpty() throws IOException {
    StagedFolder.requireEmpty(directory);
  }

  /**
   * Makes the directory from a backup.
   *
   * @param toIndex the last entry to restore, from the backup's snapshot to its last entry
   * @param commands the state machine applies them after the restored entries
   * @throws IllegalArgumentException if the directory is not empty, or the index is out of range
   * @throws IOException if a disk fails; no directory is left then
   */
  public void restore(LogBackup backup, long toIndex, List<Bytes> commands) throws IOException {
    if (toIndex < backup.snapshotIndex() || toIndex > backup.lastIndex()) {
      throw new IllegalArgumentException(
          "this backup can be restored up to an entry from %s to %s, not up to %s"
              .formatted(backup.snapshotIndex(), backup.lastIndex(), toIndex));
    }
    create(
        origin(backup, toIndex),
        log -> {
          LogScanner scanner = LogScanner.of(backup.folder());
          LogScanner.Verdict found = scanner.verify();
          SnapshotMeta snapshot = found.snapshot();
          LogId start = snapshot == null ? LogId.ORIGIN : snapshot.logStart();
          long term = Math.max(found.hardState().term(), start.term()) + 1;
          log.append(new HardState(term, HardState.NONE), List.of());
          if (snapshot != null) {
            String name = SnapshotHeader.fileName(snapshot);
            try (Disk.File file = FileDisk.at(backup.folder()).open(name)) {
              begin(
                  log,
                  start,
                  SnapshotReader.content(SnapshotScan.of(name, file, null))::transferTo);
            }
          }
          copy(scanner, start, toIndex, log);
          append(log, term, commands);
        });
  }

  /**
   * Makes the directory from a state.
   *
   * @param stateHash equal on all members if, and only if, their states are equal
   * @param commands the state machine applies them to that state
   * @throws IllegalArgumentException if the directory is not empty
   * @throws IOException if the disk fails; no directory is left then
   */
  public void beginWith(Content snapshot, long stateHash, List<Bytes> commands) throws IOException {
    create(
        List.of(stateHash, (long) commands.size()),
        log -> {
          log.append(new HardState(1, HardState.NONE), List.of());
          begin(log, new LogId(1, 1), snapshot);
          append(log, 1, commands);
        });
  }

  /** Returns the {@link Bootstrap#unformed} id that {@link #restore} gives the directory. */
  public long unformedId(LogBackup backup, long toIndex) {
    return bootstrap(origin(backup, toIndex)).id();
  }

  private static List<Long> origin(LogBackup backup, long toIndex) {
    return List.of(backup.id(), toIndex);
  }

  private Bootstrap bootstrap(List<Long> origin) {
    return Bootstrap.unformed(clusterId, configuration().voters(), origin);
  }

  private void create(List<Long> origin, Filling filling) throws IOException {
    Bootstrap bootstrap = bootstrap(origin);
    try (StagedFolder staged = new StagedFolder(directory)) {
      try (DataDirectory data = DataDirectory.open(staged.path(), clusterId, member, bootstrap);
          SegmentedLog log = data.openLog(settings)) {
        data.startedWith(voters);
        filling.fill(log);
        log.sync();
      }
      staged.publish();
    }
  }

  private Configuration configuration() {
    List<Long> ids = voters.stream().map(Configuration.Address::member).toList();
    return new Configuration(ids, List.of(), List.of(), List.of(), voters);
  }

  private void begin(SegmentedLog log, LogId start, Content content) throws IOException {
    SnapshotMeta meta = new SnapshotMeta(start.index(), start.term(), configuration());
    try (SnapshotWriter writer = log.snapshots().create(meta)) {
      content.writeTo(writer);
      writer.commit();
    }
    log.append(null, start, List.of());
  }

  private static void append(SegmentedLog log, long term, List<Bytes> commands) throws IOException {
    for (Bytes command : commands) {
      log.append(null, List.of(new Entry(log.lastIndex() + 1, term, EntryKind.COMMAND, command)));
    }
  }

  /** Copies entries under their own indexes, which sessions and state machines may have stored. */
  private static void copy(LogScanner from, LogId start, long toIndex, SegmentedLog log)
      throws IOException {
    int[] unsyncedBytes = {0};
    FinalEntries.forEach(
        from,
        start,
        toIndex,
        entry -> {
          boolean namesFormerMembers = entry.kind() == EntryKind.CONFIGURATION;
          log.append(
              null,
              List.of(
                  namesFormerMembers
                      ? new Entry(entry.index(), entry.term(), EntryKind.NO_OP, Bytes.EMPTY)
                      : entry));
          unsyncedBytes[0] += entry.sizeBytes();
          if (unsyncedBytes[0] > UNSYNCED_BYTES_MAX) {
            log.sync();
            unsyncedBytes[0] = 0;
          }
        });
  }
}
