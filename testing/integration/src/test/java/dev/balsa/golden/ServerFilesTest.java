package dev.balsa.golden;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.Settings;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.kv.StoreBuilder;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.node.Build;
import dev.balsa.node.NodeEvent;
import dev.balsa.server.audit.AuditLog;
import dev.balsa.server.migration.EtcdImport;
import dev.balsa.server.migration.SnapshotExport;
import dev.balsa.server.rpc.EtcdIds;
import dev.balsa.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The files that only the server writes. */
final class ServerFilesTest {
  private static final String LEVELS = "dev.balsa.golden.GoldenFile#levels";
  private static final long TERM = 1_800_000_000_000L;

  @TempDir Path directory;

  @ParameterizedTest
  @MethodSource(LEVELS)
  void writesAndReadsSnapshotsInTheFormatOfEtcd(int level) throws IOException {
    Script writes = new Script(level);
    KeyScript.addWrites(writes);
    Map<String, StoreView> stores =
        Map.of("history.db", view(level, writes), "restored.db", view(level, Replica.log(level)));
    Map<String, Bytes> files = new TreeMap<>();
    stores.forEach((name, view) -> files.put(name, export(view)));
    GoldenFile golden = new GoldenFile(level, "etcd-snapshots");
    golden.assertContainsExactly(files);

    golden.extractTo(directory);
    for (Map.Entry<String, StoreView> each : stores.entrySet()) {
      StoreBuilder builder =
          new StoreBuilder(TableSettings.IN_MEMORY, new StateDirectory(FileDisk.at(directory)));
      EtcdImport.Result read =
          EtcdImport.read(directory.resolve(each.getKey()), /* checksDigest= */ true, builder)
              .finish();
      StoreView view = read.store().view();
      StoreView saved = each.getValue();
      assertThat(read.term()).isEqualTo(TERM);
      assertThat(view.revision()).isEqualTo(saved.revision());
      assertThat(view.keyCount()).isEqualTo(saved.keyCount());
      assertThat(view.liveBytes()).isEqualTo(saved.liveBytes());
      assertThat(view.leases().size()).isEqualTo(saved.leases().size());
      assertThat(view.auth().sizeBytes()).isEqualTo(saved.auth().sizeBytes());
    }
  }

  @ParameterizedTest
  @MethodSource(LEVELS)
  void theAuditLogContinuesAfterItsPosition(int level) throws IOException {
    Path written = Files.createDirectory(directory.resolve("new"));
    AuditLog first = audit("first.log", written);
    first.on(restored(level, 42));
    first.flush(Await.TIMEOUT.toMillis());
    GoldenFile golden = new GoldenFile(level, "audit-position");
    golden.assertDescribes(written);

    Path old = golden.extractTo(directory.resolve("old"));
    new GoldenFile(level, "directory").extractTo(old);
    AuditLog second = audit("second.log", old);
    try (DataDirectory data = Directories.open(old, new Build("1.0.0", level));
        SegmentedLog log = data.openLog(Directories.SETTINGS)) {
      second.on(new NodeEvent.Started(Settings.DEFAULT, log.recovered()));
    }
    second.on(restored(level, 42));
    second.on(restored(level, 43));
    second.flush(Await.TIMEOUT.toMillis());
    assertThat(Files.readAllLines(directory.resolve("second.log")))
        .singleElement()
        .asString()
        .contains("\"index\":43");
  }

  private AuditLog audit(String file, Path data) throws IOException {
    return AuditLog.open(directory.resolve(file).toString(), data, new EtcdIds(1, List.of()));
  }

  private static NodeEvent restored(int level, long index) {
    return new NodeEvent.Restored(new SnapshotMeta(index, 1, Directories.configuration(level)));
  }

  private static StoreView view(int level, Script script) {
    Replica replica = new Replica(level, TableSettings.IN_MEMORY);
    for (Entry entry : script.entries) {
      replica.apply(entry);
    }
    return replica.store.view();
  }

  private static Bytes export(StoreView view) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    new SnapshotExport(view, TERM, Long.MAX_VALUE, () -> true)
        .forEachRemaining(chunk -> file.writeBytes(chunk.getBlob().toByteArray()));
    return Bytes.wrap(file.toByteArray());
  }
}
