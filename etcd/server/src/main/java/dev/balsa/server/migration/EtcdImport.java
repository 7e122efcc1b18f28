package dev.balsa.server.migration;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.lease.StoredLease;
import dev.balsa.kv.StoreBuilder;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.log.Sha256;
import dev.balsa.log.backup.CorruptBackupException;
import dev.balsa.server.migration.bbolt.BboltReader;
import dev.balsa.server.rpc.Protos;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Builds a store from an etcd snapshot, preserving its revisions. Not thread-safe. */
public final class EtcdImport {
  private static final int SECTOR_BYTES = 512;

  private final StoreBuilder store;
  private final Map<Long, Long> ttlSecondsByLease = new HashMap<>();
  private long revision = 1;

  /** The revision of the last bump, or 0 if there is none or etcd has since started on the file. */
  private long bumpedRevision;

  private EtcdImport(StoreBuilder store) {
    this.store = store;
  }

  /**
   * Reads a snapshot into an empty builder.
   *
   * @param checksDigest false for a file from etcd's data directory, which has no SHA-256 checksum
   * @throws CorruptBackupException if the file is corrupt, incomplete or not an etcd snapshot
   */
  public static EtcdImport read(Path path, boolean checksDigest, StoreBuilder store)
      throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      BboltReader buckets = new BboltReader(path, file);
      if (checksDigest) {
        checkDigest(path, file);
      }
      if (!buckets.has(KeyBucket.NAME) || !buckets.has(EtcdSchema.META)) {
        throw new CorruptBackupException(path, "it is a bbolt file, but lacks etcd's buckets");
      }
      EtcdImport imported = new EtcdImport(store);
      imported.readBuckets(buckets);
      return imported;
    } catch (InvalidProtocolBufferException | IllegalArgumentException | ArithmeticException e) {
      throw new CorruptBackupException(
          path, "it contains an invalid record (" + e.getMessage() + ")");
    }
  }

  static void checkDigest(Path path, FileChannel file) throws IOException {
    if (file.size() % SECTOR_BYTES != EtcdSchema.DIGEST_BYTES) {
      throw new CorruptBackupException(
          path,
          "it has no SHA-256 checksum, so it is either truncated or copied from a data "
              + "directory, which requires --skip-hash-check");
    }
    MessageDigest digest = Sha256.newDigest();
    InputStream in = Channels.newInputStream(file);
    byte[] buffer = new byte[1 << 16];
    for (long left = file.size() - EtcdSchema.DIGEST_BYTES; left > 0; left -= buffer.length) {
      digest.update(buffer, 0, in.readNBytes(buffer, 0, (int) Math.min(left, buffer.length)));
    }
    if (!Arrays.equals(digest.digest(), in.readNBytes(EtcdSchema.DIGEST_BYTES))) {
      throw new CorruptBackupException(path, "its content does not match its SHA-256 checksum");
    }
  }

  private void readBuckets(BboltReader buckets) throws IOException {
    buckets.forEach(KeyBucket.NAME, this::readVersion);
    buckets.forEach(
        EtcdSchema.META,
        (key, value) -> {
          // Even an unfinished compaction may already have deleted some versions.
          if (key.equals(EtcdSchema.SCHEDULED_COMPACTION)
              || key.equals(EtcdSchema.FINISHED_COMPACTION)) {
            compact(EtcdSchema.number(value));
          }
          if (key.equals(EtcdSchema.FINISHED_COMPACTION)
              && EtcdSchema.number(value) >= bumpedRevision) {
            bumpedRevision = 0;
          }
        });
    buckets.forEach(
        EtcdSchema.LEASE,
        (key, value) -> {
          StoredLease lease = StoredLease.parseFrom(Protos.bytes(value));
          // Like etcd, raise a TTL that is too short.
          long ttlSeconds = Math.max(1, lease.getTTL());
          if (lease.getID() == 0 || ttlSeconds > LeaseGrantRequest.TTL_SECONDS_MAX) {
            throw new IllegalArgumentException(
                "a lease with ID " + lease.getID() + " and TTL " + lease.getTTL());
          }
          ttlSecondsByLease.put(lease.getID(), ttlSeconds);
        });
    store.auth(AuthBuckets.read(buckets));
  }

  private void readVersion(Bytes key, Bytes value) throws IOException {
    ByteReader in = new ByteReader("a revision", key);
    long main = in.anyLong("revision");
    in.octet("separator");
    int sub = Math.toIntExact(in.anyLong("sub"));
    boolean isDeletion = key.length() > KeyBucket.REVISION_BYTES;
    var pair =
        dev.balsa.etcd.kv.KeyValue.parser()
            .parseFrom(value.sharedArray(), value.sharedOffset(), value.length());
    // etcdutl's --bump-revision writes a version without a key, and compacts at that revision.
    if (!pair.getKey().isEmpty()) {
      add(main, sub, pair, isDeletion);
    } else if (!isDeletion) {
      bumpedRevision = main;
    }
  }

  /** Returns whether the revision is the one that etcdutl's {@code --bump-revision} has set. */
  public boolean wasBumped() {
    return bumpedRevision == revision;
  }

  void add(long atRevision, int sub, dev.balsa.etcd.kv.KeyValue pair, boolean isDeletion)
      throws IOException {
    Bytes key = Protos.bytes(pair.getKey());
    if (isDeletion) {
      store.delete(key, atRevision, sub);
    } else {
      store.put(
          new KeyValue(
              key,
              Protos.bytes(pair.getValue()),
              pair.getCreateRevision(),
              atRevision,
              pair.getVersion(),
              pair.getLease(),
              sub));
    }
    revision = atRevision;
  }

  void compact(long compactRevision) {
    store.compact(compactRevision);
    revision = Math.max(revision, compactRevision);
  }

  long revision() {
    return revision;
  }

  /** Returns the mutable map of leases. */
  Map<Long, Long> ttlSecondsByLease() {
    return ttlSecondsByLease;
  }

  /**
   * An imported store.
   *
   * @param hashKv the hash that {@code etcdctl endpoint hashkv} reports for it
   */
  public record Result(StoreBuilder.Built store, long hashKv) {}

  /** Completes the import. Leases restart with their full TTL. */
  public Result finish() throws IOException {
    ttlSecondsByLease.forEach(store::lease);
    StoreBuilder.Built built = store.build();
    StoreView view = built.view();
    return new Result(built, Integer.toUnsignedLong(new KeyBucket(view).hash(view.revision())));
  }
}
