package dev.balsa.server.migration;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.lease.StoredLease;
import dev.balsa.etcd.rpc.SnapshotResponse;
import dev.balsa.kv.Lease;
import dev.balsa.kv.StoreView;
import dev.balsa.server.migration.bbolt.BboltWriter;
import dev.balsa.server.migration.bbolt.Bucket;
import dev.balsa.server.rpc.Protos;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * A store as a snapshot that etcd's tools restore: the pieces of a bbolt file, then its SHA-256. It
 * has keys, history, leases, users and roles, and no members or alarms. For one thread at a time.
 */
public final class SnapshotExport implements Iterator<SnapshotResponse> {
  private static final int PIECE_BYTES = 32 << 10;

  private final BboltWriter file;
  private final MessageDigest digest = EtcdSchema.digest();
  private long remainingBytes;
  private boolean ended;

  /** Plans the file, which takes a pass over all pairs. */
  public SnapshotExport(StoreView view) {
    Map<String, Bucket> buckets = new HashMap<>(AuthBuckets.of(view.auth()));
    buckets.put(KeyBucket.NAME, new KeyBucket(view));
    buckets.put(EtcdSchema.META, meta(view));
    buckets.put(EtcdSchema.LEASE, leases(view));
    for (String empty : List.of("alarm", "cluster", "members", "members_removed")) {
      buckets.put(empty, Bucket.of(Map.of()));
    }
    file = new BboltWriter(buckets);
    remainingBytes = file.sizeBytes();
  }

  /** Names no version of the storage: an etcd refuses a file of a newer one. */
  private static Bucket meta(StoreView view) {
    Map<Bytes, Bytes> meta = new HashMap<>();
    meta.put(Bytes.utf8("consistent_index"), EtcdSchema.number(view.appliedIndex()));
    if (view.compactRevision() > 0) {
      Bytes compacted = KeyBucket.revisionKey(view.compactRevision(), 0, false);
      meta.put(EtcdSchema.SCHEDULED_COMPACTION, compacted);
      meta.put(EtcdSchema.FINISHED_COMPACTION, compacted);
    }
    return Bucket.of(meta);
  }

  private static Bucket leases(StoreView view) {
    Map<Bytes, Bytes> leases = new HashMap<>();
    for (Lease lease : view.leases().all()) {
      StoredLease stored =
          StoredLease.newBuilder().setID(lease.id()).setTTL(lease.ttlSeconds()).build();
      leases.put(EtcdSchema.number(lease.id()), Bytes.wrap(stored.toByteArray()));
    }
    return Bucket.of(leases);
  }

  @Override
  public boolean hasNext() {
    return !ended;
  }

  @Override
  public SnapshotResponse next() {
    if (ended) {
      throw new NoSuchElementException();
    }
    byte[] piece;
    if (remainingBytes == 0) {
      ended = true;
      piece = digest.digest();
    } else {
      piece = new byte[(int) Math.min(PIECE_BYTES, remainingBytes)];
      file.fill(ByteBuffer.wrap(piece));
      digest.update(piece);
      remainingBytes -= piece.length;
    }
    return SnapshotResponse.newBuilder()
        .setRemainingBytes(remainingBytes)
        .setBlob(Protos.bytes(Bytes.wrap(piece)))
        .build();
  }
}
