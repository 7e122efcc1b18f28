package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.codec.SnapshotInput;
import dev.balsa.kv.codec.SnapshotOutput;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.tree.ImmutableTreeMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The leases of a store and their attached keys. Immutable. */
public final class Leases {
  /** The memory used by a lease, in bytes. */
  static final int LEASE_BYTES = 256;

  /** The memory used by attaching a key, excluding the copy of the key, in bytes. */
  static final int ATTACHMENT_BYTES = 100;

  static final Leases EMPTY =
      new Leases(
          ImmutableTreeMap.empty(),
          ImmutableTreeMap.empty(),
          ImmutableTreeMap.empty(),
          KeyIndex.EMPTY,
          0,
          0);

  private record WithKeys(Lease lease, int keyCount, long keyBytes) {}

  private final ImmutableTreeMap<Long, WithKeys> byId;
  private final ImmutableTreeMap<Lease, Lease> byExpiry;
  private final ImmutableTreeMap<Long, Integer> countByOwner;

  /**
   * Has the metadata of each attached pair, under a key that consists of the lease's ID and the
   * pair's key. Ending a lease therefore needs no lookups.
   */
  private final KeyIndex attachments;

  private final long sizeBytes;
  private final long hash;

  private Leases(
      ImmutableTreeMap<Long, WithKeys> byId,
      ImmutableTreeMap<Lease, Lease> byExpiry,
      ImmutableTreeMap<Long, Integer> countByOwner,
      KeyIndex attachments,
      long sizeBytes,
      long hash) {
    this.byId = byId;
    this.byExpiry = byExpiry;
    this.countByOwner = countByOwner;
    this.attachments = attachments;
    this.sizeBytes = sizeBytes;
    this.hash = hash;
  }

  /** Returns the number of leases. */
  public int size() {
    return byId.size();
  }

  /** Returns whether there are no leases. */
  public boolean isEmpty() {
    return byId.isEmpty();
  }

  /** Returns the lease with the given ID, or null if there is none. */
  public @Nullable Lease get(long id) {
    WithKeys found = byId.get(id);
    return found == null ? null : found.lease;
  }

  /** Returns a new list of all leases, in order of expiration. */
  public List<Lease> all() {
    return byExpiry.values();
  }

  /**
   * Returns the keys of a lease in order, or an empty list if the lease does not exist. May read
   * tables.
   */
  public List<Bytes> keys(long id) {
    return pairs(id).map(KeyValue::key).toList();
  }

  /**
   * Returns the pairs of a lease in order, without their values. The stream is lazy and may read
   * tables.
   */
  public Stream<KeyValue> pairs(long id) {
    Iterator<KeyValue> found = attachmentsFrom(id, Bytes.EMPTY);
    return IntStream.range(0, keyCount(id))
        .mapToObj(index -> {
          KeyValue attachment = found.next();
          return attachment.unloadedWithKey(attachedKey(attachment));
        });
  }

  private Iterator<KeyValue> attachmentsFrom(long id, Bytes from) {
    return keyCount(id) == 0
        ? Collections.emptyIterator()
        : attachments.iterator(
            KeyRange.of(indexKey(id, from), KeyRange.prefixEnd(indexKey(id, Bytes.EMPTY))));
  }

  private static Bytes attachedKey(KeyValue attachment) {
    return attachment.key().slice(Long.BYTES, attachment.key().length());
  }

  /** Returns the number of keys of a lease, or 0 if the lease does not exist. */
  public int keyCount(long id) {
    WithKeys found = byId.get(id);
    return found == null ? 0 : found.keyCount;
  }

  /** Returns the total length of the keys of a lease, or 0 if the lease does not exist. */
  long keyBytes(long id) {
    WithKeys found = byId.get(id);
    return found == null ? 0 : found.keyBytes;
  }

  /** Returns the first key of a lease at or after the given key, or null if there is none. */
  @Nullable Bytes ceilingKey(long id, Bytes from) {
    Iterator<KeyValue> found = attachmentsFrom(id, from);
    return found.hasNext() ? attachedKey(found.next()) : null;
  }

  /** Returns the earliest lease that has expired at the log time, or null. */
  @Nullable Lease due(long logTimeMillis) {
    Lease next = byExpiry.first();
    return next != null && next.expiryMillis() <= logTimeMillis ? next : null;
  }

  /** Returns the first timer at or after a timer's ID, wrapping around, or null if none exists. */
  @Nullable Lease timerFrom(long id) {
    Long found = byId.ceilingKey(id);
    if (found == null || !LeaseGrantRequest.isTimer(found)) {
      found = byId.ceilingKey(LeaseGrantRequest.TIMER_ID_MIN);
    }
    return found != null && LeaseGrantRequest.isTimer(found) ? get(found) : null;
  }

  public long nextExpiryMillis() {
    Lease next = byExpiry.first();
    return next == null ? Long.MAX_VALUE : next.expiryMillis();
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Excludes the keys, because each pair's hash covers its lease. */
  long hash() {
    return hash;
  }

  /** Adds a lease, or replaces the lease with the same ID and retains its keys. */
  Leases with(Lease lease) {
    WithKeys old = byId.get(lease.id());
    if (old == null) {
      return new Leases(
          byId.with(lease.id(), new WithKeys(lease, 0, 0)),
          byExpiry.with(lease, lease),
          counted(lease.owner(), 1),
          attachments,
          sizeBytes + LEASE_BYTES,
          hash + lease.contentHash());
    }
    return old.lease.equals(lease)
        ? this
        : new Leases(
            byId.with(lease.id(), new WithKeys(lease, old.keyCount, old.keyBytes)),
            byExpiry.without(old.lease).with(lease, lease),
            countByOwner,
            attachments,
            sizeBytes,
            hash + lease.contentHash() - old.lease.contentHash());
  }

  /** Restarts, at a log time, the leases that were renewed at or after an earlier one. */
  Leases restarted(long renewedSinceMillis, long logTimeMillis) {
    Leases changed = this;
    for (Lease lease : all()) {
      if (lease.renewedMillis() >= renewedSinceMillis) {
        changed = changed.with(lease.restartedAt(logTimeMillis));
      }
    }
    return changed;
  }

  /** Returns the number of leases with the given {@link Lease#owner}. */
  int count(long owner) {
    return Objects.requireNonNullElse(countByOwner.get(owner), 0);
  }

  private ImmutableTreeMap<Long, Integer> counted(long owner, int more) {
    int count = count(owner) + more;
    return count == 0 ? countByOwner.without(owner) : countByOwner.with(owner, count);
  }

  /** Removes a lease. Its keys must already be detached. */
  Leases without(Lease lease) {
    return new Leases(
        byId.without(lease.id()),
        byExpiry.without(lease),
        counted(lease.owner(), -1),
        attachments,
        sizeBytes - LEASE_BYTES,
        hash - lease.contentHash());
  }

  /** Attaches a pair to its lease, which must exist. */
  Leases attached(KeyValue pair) {
    return counted(pair, 1, attachments.with(null, attachment(pair)));
  }

  /** Replaces an attached pair with a newer one that has the same key and lease. */
  Leases replaced(KeyValue old, KeyValue pair) {
    return withAttachments(attachments.with(attachment(old), attachment(pair)));
  }

  Leases detached(KeyValue pair) {
    return counted(pair, -1, attachments.without(attachment(pair)));
  }

  private Leases counted(KeyValue pair, int sign, KeyIndex changed) {
    WithKeys old = Objects.requireNonNull(byId.get(pair.lease()));
    int length = pair.key().length();
    long keyBytes = old.keyBytes + (long) sign * length;
    WithKeys lease = new WithKeys(old.lease, old.keyCount + sign, keyBytes);
    long bytes = sizeBytes + sign * (ATTACHMENT_BYTES + KeyValue.arrayBytes(length));
    return new Leases(byId.with(pair.lease(), lease), byExpiry, countByOwner, changed, bytes, hash);
  }

  private static KeyValue attachment(KeyValue pair) {
    return pair.unloadedWithKey(indexKey(pair.lease(), pair.key()));
  }

  private static Bytes indexKey(long id, Bytes key) {
    ByteBuffer joined = ByteBuffer.allocate(Long.BYTES + key.length()).putLong(id);
    return Bytes.wrap(joined.put(key.sharedArray(), key.sharedOffset(), key.length()).array());
  }

  KeyIndex attachments() {
    return attachments;
  }

  /** Replaces the index with one that has the same keys. */
  Leases withAttachments(KeyIndex same) {
    return new Leases(byId, byExpiry, countByOwner, same, sizeBytes, hash);
  }

  /** Writes what a restore cannot learn without reading all attachments. */
  void writeTotals(SnapshotOutput out) throws IOException {
    out.buffer().varint(sizeBytes);
    for (WithKeys lease : byId.values()) {
      out.buffer().varint(lease.keyCount).varint(lease.keyBytes);
      out.flushIfFull();
    }
  }

  /** Returns these leases with the totals that {@link #writeTotals} wrote. */
  Leases readTotals(SnapshotInput in) throws IOException {
    long bytes = in.varint("the size of the leases", sizeBytes, Long.MAX_VALUE);
    ImmutableTreeMap<Long, WithKeys> counted = byId;
    for (WithKeys lease : byId.values()) {
      int count = (int) in.varint("the number of attached keys", 0, Integer.MAX_VALUE);
      long keyBytes = in.varint("the size of attached keys", count, Long.MAX_VALUE);
      counted = counted.with(lease.lease.id(), new WithKeys(lease.lease, count, keyBytes));
    }
    return new Leases(counted, byExpiry, countByOwner, attachments, bytes, hash);
  }
}
