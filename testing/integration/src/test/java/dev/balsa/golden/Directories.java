package dev.balsa.golden;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.FixedIds;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotFiles;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.statefiles.FileDrafts;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.node.Build;
import dev.balsa.node.FileJob;
import dev.balsa.node.FrozenState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Writes data directories with the code of a member, but without its threads and randomness. */
final class Directories {
  static final String ADDRESS = "127.0.0.1:2380";
  static final LogSettings SETTINGS = new LogSettings(4096, 2048, 1024, 0, 0, 1024);

  /** The number of entries at the end of the log that no snapshot covers. */
  private static final int TAIL_ENTRIES = 4;

  private Directories() {}

  static Configuration configuration(int level) {
    return new Configuration(
        List.of(1L),
        List.of(),
        List.of(),
        List.of(),
        List.of(new Configuration.Address(1, ADDRESS)),
        level);
  }

  /** Opens the directory of the only voter of the cluster with the default name. */
  static DataDirectory open(Path path, Build build) throws IOException {
    MemberConfig cluster = MemberConfig.at(ADDRESS);
    return FixedIds.open(path, cluster.clusterId(), cluster.bootstrap(), build);
  }

  /** Returns settings with which a store has tables of several blocks. */
  static TableSettings tables() {
    AtomicLong ids = new AtomicLong();
    return new TableSettings(
        0, 16, 1024, 256, 1 << 20, 1 << 20, 64, new BlockCache(0), ids::incrementAndGet);
  }

  /** Writes every kind of record, and a snapshot with all but the last entries of the log. */
  static void write(Path path, int level, Build build, TableSettings tables) throws IOException {
    List<Entry> entries = Replica.log(level).entries;
    Entry first = entries.get(entries.size() / 2);
    Entry last = entries.get(entries.size() - TAIL_ENTRIES - 1);
    Entry start = entries.get((int) last.index() - 10);
    Replica replica = new Replica(level, tables);
    try (DataDirectory directory = open(path, build);
        SegmentedLog log = directory.openLog(SETTINGS)) {
      directory.raiseLevel(level);
      directory.startedWith(configuration(level).addresses());
      directory.storeKnownPeers(List.of(new KnownPeer(2, 3, 4, 5)));
      entries.subList(0, (int) first.index()).forEach(replica::apply);
      snapshot(log, replica, first, level);
      entries.subList((int) first.index(), (int) last.index()).forEach(replica::apply);
      snapshot(log, replica, last, level);

      log.append(new HardState(start.term() - 1, 2), null, List.of());
      log.append(new HardState(start.term(), 1), new LogId(start.index(), start.term()), List.of());
      for (Entry entry : entries.subList((int) start.index(), entries.size())) {
        log.append(null, List.of(entry));
        log.sync();
      }
      log.append(null, new LogId(start.index() + 1, start.term()), List.of());
      log.sync();
    }
  }

  private static void snapshot(SegmentedLog log, Replica replica, Entry last, int level)
      throws IOException {
    SnapshotFiles files = log.snapshots().files();
    FrozenState state = replica.freeze();
    FileJob spill = replica.store.fileBackedState().spill();
    try (FileDrafts drafts = files.newFiles(false)) {
      while (spill != null && spill.step(drafts)) {}
      FileList list = spill == null ? null : files.list().replace(List.of(), drafts.finish());
      SnapshotMeta meta = new SnapshotMeta(last.index(), last.term(), configuration(level));
      try (SnapshotWriter writer = log.snapshots().create(meta, false, list)) {
        state.writeTo(writer);
        writer.commit();
      }
      if (spill != null) {
        replica.store.fileBackedState().use(files.directory().open(files.list()), spill);
      }
    }
  }

  /** Restores the snapshot, applies the rest of the log, and returns {@link Replica#state}. */
  static Map<String, Bytes> recover(SegmentedLog log, int level, long lastIndex)
      throws IOException {
    Replica replica = new Replica(level, TableSettings.IN_MEMORY);
    try (SnapshotReader snapshot = log.snapshots().openNewest()) {
      replica.store.fileBackedState().open(snapshot.files().files());
      replica.machine.restore(snapshot.content());
      for (long index = snapshot.meta().index() + 1; index <= lastIndex; index++) {
        replica.apply(log.read(index, index, 1).getFirst());
      }
      return replica.state();
    }
  }
}
