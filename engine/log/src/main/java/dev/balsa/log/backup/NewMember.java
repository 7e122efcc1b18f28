package dev.balsa.log.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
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
import dev.balsa.log.directory.StagedDirectory;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.snapshots.SnapshotScan;
import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.statefiles.FileList;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An initial member of a new cluster that starts from existing data. Each member creates its own
 * directory from the same data. It rejects peers that started from different data or none, members
 * of the source cluster, and members of another restore of the same data.
 *
 * @param directory the data directory, which must be empty or not exist
 * @param clusterId the ID of the new cluster; may equal that of the source cluster
 * @param member the member ID
 * @param voters the initial members and their addresses, in ascending order
 * @param aliases see {@link Bootstrap#aliases}; peers with other aliases are rejected
 * @param settings the log settings
 */
public record NewMember(
    Path directory,
    long clusterId,
    long member,
    List<Configuration.Address> voters,
    List<Long> aliases,
    LogSettings settings) {
  private static final int UNSYNCED_BYTES_MAX = 4 << 20;

  /** Writes the content of a snapshot. */
  public interface Content {
    /** Writes the content without closing the stream. */
    void writeTo(OutputStream out) throws IOException;
  }

  private interface LogInitializer {
    void fill(DataDirectory data, SegmentedLog log) throws IOException;
  }

  /** Makes defensive copies of the lists. */
  public NewMember {
    voters = List.copyOf(voters);
    aliases = List.copyOf(aliases);
  }

  /**
   * Checks that the directory is empty, so that callers can fail before preparing the data.
   *
   * @throws IllegalArgumentException if the directory is not empty
   */
  public void requireEmpty() throws IOException {
    StagedDirectory.requireEmpty(directory);
  }

  /**
   * Creates the directory from a backup, at the cluster level of the last restored entry.
   *
   * @param toIndex the last entry to restore, between the backup's snapshot index and last index
   * @param commands commands to apply after the restored entries
   * @throws IllegalArgumentException if the directory is not empty or the index is out of range
   * @throws IOException if an I/O error occurs; no partial directory is left behind
   */
  public void restore(LogBackup backup, long toIndex, List<Bytes> commands) throws IOException {
    if (toIndex < backup.snapshotIndex() || toIndex > backup.lastIndex()) {
      throw new IllegalArgumentException(
          "the restore index must be from %s to %s for this backup, but is %s"
              .formatted(backup.snapshotIndex(), backup.lastIndex(), toIndex));
    }
    try (StagedDirectory staged = new StagedDirectory(directory)) {
      create(
          staged,
          origin(commands, backup.id(), toIndex),
          backup.level(),
          (data, log) -> {
            LogScanner scanner = LogScanner.of(backup.directory());
            LogScanner.Verdict found = scanner.verify();
            SnapshotMeta snapshot = found.snapshot();
            LogId start = snapshot == null ? LogId.ORIGIN : snapshot.logStart();
            long term = Math.max(found.hardState().term(), start.term()) + 1;
            log.append(new HardState(term, HardState.NONE), List.of());
            if (snapshot != null) {
              data.raiseLevel(snapshot.configuration().level());
              LogBackup.transfer(
                  backup.directory(), staged.path(), found.files(), /* keepsSource= */ true);
              String name = SnapshotHeader.fileName(snapshot);
              try (Disk.File file = FileDisk.at(backup.directory()).open(name)) {
                SnapshotScan scan = SnapshotScan.of(name, file, null);
                FileList files = scan.header().hasFiles() ? found.files() : null;
                begin(log, start, data.level(), SnapshotReader.content(scan)::transferTo, files);
              }
            }
            copy(scanner, start, toIndex, data, log);
            append(log, term, commands);
          });
    }
  }

  /**
   * Creates the directory from a state machine snapshot.
   *
   * @param target this member's directory
   * @param files the snapshot's files in {@link ImportDirectory#files}, or null if it has no list
   * @param stateHash a hash that is equal on all members if and only if their states are equal
   * @param term the highest known term of the snapshot's cluster, or 0; the new cluster starts
   *     after it even if the clock is behind
   * @param commands commands to apply after the snapshot
   * @throws IOException if an I/O error occurs
   */
  public void beginWith(
      ImportDirectory target,
      Content snapshot,
      @Nullable FileList files,
      long stateHash,
      long term,
      List<Bytes> commands)
      throws IOException {
    create(
        target.staged(),
        origin(commands, stateHash),
        ClusterLevel.FIRST,
        (data, log) -> {
          long lastTerm = Math.max(1, term);
          log.append(new HardState(lastTerm, HardState.NONE), List.of());
          if (files != null) {
            LogBackup.transfer(
                target.scratch(), target.staged().path(), files, /* keepsSource= */ false);
          }
          begin(log, new LogId(1, 1), data.level(), snapshot, files);
          append(log, lastTerm, commands);
        });
  }

  /** Returns the {@link Bootstrap#unformed} ID that {@link #restore} assigns to the directory. */
  public long unformedId(LogBackup backup, long toIndex, List<Bytes> commands) {
    return bootstrap(origin(commands, backup.id(), toIndex)).id();
  }

  /** Returns the {@link Bootstrap#unformed} ID that {@link #beginWith} assigns to the directory. */
  public long unformedId(long stateHash, List<Bytes> commands) {
    return bootstrap(origin(commands, stateHash)).id();
  }

  /** Includes the commands, because members that applied different ones would diverge. */
  private static List<Long> origin(List<Bytes> commands, long... source) {
    CRC32C checksum = new CRC32C();
    commands.forEach(command -> checksum.update(command.toArray()));
    return LongStream.concat(LongStream.of(source), LongStream.of(checksum.getValue()))
        .boxed()
        .toList();
  }

  private Bootstrap bootstrap(List<Long> origin) {
    List<Long> shared = Stream.concat(origin.stream(), aliases.stream()).toList();
    return Bootstrap.unformed(clusterId, configuration().voters(), shared).withAliases(aliases);
  }

  private void create(
      StagedDirectory staged, List<Long> origin, int highestLevel, LogInitializer filling)
      throws IOException {
    Bootstrap bootstrap = bootstrap(origin);
    try (DataDirectory data =
            DataDirectory.open(staged.path(), clusterId, member, bootstrap, highestLevel);
        SegmentedLog log = data.openLog(settings)) {
      data.startedWith(voters);
      filling.fill(data, log);
      log.sync();
    }
    staged.publish();
  }

  private Configuration configuration() {
    List<Long> ids = voters.stream().map(Configuration.Address::member).toList();
    return new Configuration(ids, List.of(), List.of(), List.of(), voters);
  }

  private void begin(
      SegmentedLog log, LogId start, int level, Content content, @Nullable FileList files)
      throws IOException {
    SnapshotMeta meta =
        new SnapshotMeta(start.index(), start.term(), configuration().withLevel(level));
    try (SnapshotWriter writer = log.snapshots().create(meta, /* mayUseReserve= */ false, files)) {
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

  /**
   * Copies entries, preserving their indexes because sessions and state machines may have stored
   * them.
   */
  private void copy(
      LogScanner from, LogId start, long toIndex, DataDirectory data, SegmentedLog log)
      throws IOException {
    int[] unsyncedBytes = {0};
    FinalEntries.forEach(
        from,
        start,
        toIndex,
        entry -> {
          Entry restored = entry;
          if (entry.kind() == EntryKind.CONFIGURATION) {
            // The former members are dropped, but the level rises at the same index as before.
            // An empty entry cannot stand in for this one: it tells the state machine that a term
            // has started, and later commands would be replayed on a different state.
            data.raiseLevel(entry.configuration().level());
            restored =
                Entry.of(entry.index(), entry.term(), configuration().withLevel(data.level()));
          }
          log.append(null, List.of(restored));
          unsyncedBytes[0] += entry.sizeBytes();
          if (unsyncedBytes[0] > UNSYNCED_BYTES_MAX) {
            log.sync();
            unsyncedBytes[0] = 0;
          }
        });
  }
}
