package dev.balsa.server.migration;

import dev.balsa.core.Bytes;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.server.migration.bbolt.Bucket;
import dev.balsa.server.rpc.Protos;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The retained versions of all keys in etcd's storage format: protobuf key-value pairs, ordered by
 * revision and sub-revision.
 */
final class KeyBucket implements Bucket {
  static final String NAME = "key";

  /**
   * The length of a key: the revision, '_' and the sub-revision. A tombstone has an additional 't'.
   */
  static final int REVISION_BYTES = 17;

  private final StoreView view;

  /** The pairs that predate the history and survived compaction. */
  private final List<KeyValue> older = new ArrayList<>();

  private final List<Change> changes;

  private final BooleanSupplier isWanted;

  KeyBucket(StoreView view) {
    this(view, () -> true);
  }

  /** Creates a bucket whose methods throw a {@link CancellationException} once it is not wanted. */
  KeyBucket(StoreView view, BooleanSupplier isWanted) {
    this.view = view;
    this.isWanted = isWanted;
    List<Change> history = view.history().stream(0).toList();
    // etcdutl takes the revision from the last version, and a restore raises it without a write.
    this.changes =
        history.isEmpty() && view.revision() > 1
            ? List.of(new Change(view.revision(), 0, Bytes.EMPTY, null, null))
            : history;
    view.scan(
        KeyRange.ALL,
        pair -> {
          addIfOlder(pair);
          return true;
        });
    changes.forEach(change -> addIfOlder(change.before()));
    older.sort(Comparator.comparingLong(KeyValue::modRevision).thenComparingInt(KeyValue::sub));
  }

  private void checkWanted() {
    if (!isWanted.getAsBoolean()) {
      throw new CancellationException("the request was canceled or has already completed");
    }
  }

  private void addIfOlder(@Nullable KeyValue pair) {
    checkWanted();
    if (pair != null && pair.modRevision() < view.compactRevision()) {
      older.add(pair);
    }
  }

  private Change change(int position) {
    checkWanted();
    if (position >= older.size()) {
      return changes.get(position - older.size());
    }
    KeyValue pair = older.get(position);
    return new Change(pair.modRevision(), pair.sub(), pair.key(), null, pair);
  }

  @Override
  public int size() {
    return older.size() + changes.size();
  }

  @Override
  public Bytes key(int position) {
    Change change = change(position);
    return revisionKey(change.revision(), change.sub(), change.after() == null);
  }

  @Override
  public Bytes value(int position) {
    return Bytes.wrap(message(change(position)).toByteArray());
  }

  @Override
  public int valueBytes(int position) {
    return message(change(position)).getSerializedSize();
  }

  private static dev.balsa.etcd.kv.KeyValue message(Change change) {
    KeyValue pair = change.after();
    return pair != null
        ? Protos.pair(pair)
        : dev.balsa.etcd.kv.KeyValue.newBuilder().setKey(Protos.bytes(change.key())).build();
  }

  static Bytes revisionKey(long revision, long sub, boolean isDeletion) {
    ByteBuffer key = ByteBuffer.allocate(REVISION_BYTES + 1);
    key.putLong(revision).put((byte) '_').putLong(sub).put((byte) 't');
    return Bytes.wrap(key.array(), 0, isDeletion ? REVISION_BYTES + 1 : REVISION_BYTES);
  }

  /**
   * Returns the hash that etcd's HashKV computes for the same history.
   *
   * @param revision between the latest compaction and the store's revision
   */
  int hash(long revision) {
    // etcd skips a compacted version that was replaced by that revision, unless no keys remain.
    long compacted = view.compactRevision();
    Set<KeyValue> replaced = new HashSet<>();
    long keys = view.keyCount();
    for (Change change : changes) {
      KeyValue before = change.before();
      if (change.revision() > revision) {
        keys += (before == null ? 0 : 1) - (change.after() == null ? 0 : 1);
      } else if (before != null && before.modRevision() <= compacted) {
        replaced.add(before);
      }
    }
    CRC32C hash = new CRC32C();
    hash.update(Bytes.utf8(NAME).toArray());
    for (int position = 0;
        position < size() && change(position).revision() <= revision;
        position++) {
      Change change = change(position);
      KeyValue pair = change.after();
      if (change.revision() > compacted
          || (pair != null && (keys == 0 || !replaced.contains(pair)))) {
        hash.update(key(position).toArray());
        hash.update(message(change).toByteArray());
      }
    }
    return (int) hash.getValue();
  }
}
