package dev.balsa.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Permission;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.log.backup.DamagedBackupException;
import dev.balsa.server.migration.bbolt.BboltWriter;
import dev.balsa.server.migration.bbolt.Bucket;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses a snapshot of etcd 3.4.23 with these revisions: 2 puts k1 to k40; 3 puts k1; 4 puts k2 and
 * deletes k3; 5 puts k2; 6 puts k4; 7 deletes all keys; 8 puts a key with a lease; 9 puts 9,000
 * bytes. It was compacted at revision 4 and has one user.
 */
class EtcdSnapshotTest {
  /** The HashKV results of that etcd, by revision. */
  private static final Map<Long, Long> HASHES =
      Map.of(5L, 2995933247L, 6L, 3058592292L, 7L, 140302570L, 8L, 346480197L, 9L, 3437965326L);

  @TempDir Path directory;

  private static byte[] recorded() throws IOException {
    try (InputStream in =
        new GZIPInputStream(EtcdSnapshotTest.class.getResourceAsStream("etcd-3.4.23.db.gz"))) {
      return in.readAllBytes();
    }
  }

  private StoreView read(byte[] file, boolean checksDigest) throws IOException {
    return EtcdImport.read(Files.write(directory.resolve("snap.db"), file), checksDigest)
        .finish()
        .view();
  }

  private static byte[] export(StoreView view) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new SnapshotExport(view, () -> true)
        .forEachRemaining(piece -> out.writeBytes(piece.getBlob().toByteArray()));
    return out.toByteArray();
  }

  @Test
  void importMatchesEtcdHashesBeforeAndAfterRestart() throws IOException {
    StoreView imported = read(recorded(), true);
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    imported.writeTo(snapshot);
    Store restarted = new Store();
    restarted.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    for (StoreView view : List.of(imported, restarted.view())) {
      HASHES.forEach((revision, hash) ->
          assertThat(Integer.toUnsignedLong(new KeyBucket(view).hash(revision)))
              .as("at %s", revision)
              .isEqualTo(hash));
    }
  }

  @Test
  void importIncludesLeasesUsersAndRoles() throws IOException {
    StoreView view = read(recorded(), true);
    assertThat(view.revision()).isEqualTo(9);
    assertThat(view.compactRevision()).isEqualTo(4);
    assertThat(view.leases().all())
        .singleElement()
        .satisfies(lease -> {
          assertThat(lease.remainingSeconds(view.logTimeMillis())).isEqualTo(600);
          assertThat(view.leases().keys(lease.id())).containsExactly(Bytes.utf8("leased"));
        });
    assertThat(view.auth().requireUser("reader").roles()).containsExactly("readers");
    assertThat(view.auth().requireUser("reader").passwordHash().utf8()).startsWith("$2a$");
    assertThat(view.auth().requireRole("readers").permissions())
        .containsExactly(new Permission(Permission.Type.READ, Bytes.utf8("l"), Bytes.utf8("m")));
  }

  @Test
  void exportPreservesState() throws IOException {
    StoreView imported = read(recorded(), true);
    List<StoreView> views = new ArrayList<>(List.of(new Store().view(), imported));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    imported.attempt(new RestoreRequest()).after().writeTo(snapshot);
    Store restored = new Store();
    restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    restored.termStarted(new Entry(9, 1_800_000_000_000L, EntryKind.NO_OP, Bytes.EMPTY));
    KeyBucket versions = new KeyBucket(restored.view());
    assertThat(EtcdSchema.number(versions.key(versions.size() - 1)))
        .as("the revision that etcdutl reports and bumps")
        .isEqualTo(restored.revision());
    StoreView exported = read(export(restored.view()), true);
    assertThat(exported.revision()).isEqualTo(restored.revision());
    assertThat(exported.compactRevision()).isEqualTo(restored.revision());
    assertThat(exported.keyCount()).isEqualTo(imported.keyCount());
    assertThat(exported.auth().revision()).isEqualTo(restored.view().auth().revision());
    for (long revision : HASHES.keySet()) {
      views.add(imported.attempt(new CompactionRequest(revision)).after());
    }
    for (StoreView view : views) {
      assertThat(read(export(view), true).stateHash()).isEqualTo(view.stateHash());
    }
  }

  @Test
  void rejectsCorruptOrTruncatedFile() throws IOException {
    byte[] whole = recorded();
    byte[] withoutDigest = Arrays.copyOf(whole, whole.length - 32);
    assertThat(read(withoutDigest, false).revision()).isEqualTo(9);
    rejected(withoutDigest, true, "has no SHA-256 checksum");
    rejected(
        Arrays.copyOf(whole, whole.length / 2), false, "truncated: it has 30736 of 61440 bytes");
    rejected(new byte[0], true, "not an etcd snapshot");
    whole[whole.length - 100]++;
    rejected(whole, true, "does not match its SHA-256");
  }

  @Test
  void rejectsNonEtcdBboltFile() {
    Bucket strange = Bucket.of(Map.of(Bytes.utf8("a"), Bytes.utf8("b")));
    rejected(bbolt(Map.of("logs", strange)), false, "lacks etcd's buckets");
    rejected(bbolt(Map.of("key", strange, "meta", strange)), false, "an invalid record");
  }

  private static byte[] bbolt(Map<String, Bucket> buckets) {
    BboltWriter writer = new BboltWriter(buckets);
    byte[] file = new byte[(int) writer.sizeBytes()];
    writer.fill(ByteBuffer.wrap(file));
    return file;
  }

  private void rejected(byte[] file, boolean checksDigest, String reason) {
    assertThatThrownBy(() -> read(file, checksDigest))
        .isInstanceOf(DamagedBackupException.class)
        .hasMessageContainingAll("snap.db", reason);
  }
}
