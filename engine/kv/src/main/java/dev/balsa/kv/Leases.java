package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.tree.ImmutableTreeMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The leases of a store and their attached keys. Immutable. */
public final class Leases {
  /** The memory used by a lease, in bytes. */
  static final int LEASE_BYTES = 256;

  /** The memory used by attaching a key, excluding the copy of the key, in bytes. */
  static final int ATTACHMENT_BYTES = 100;

  static final Leases EMPTY =
      new Leases(
          ImmutableTreeMap.empty(), ImmutableTreeMap.empty(), ImmutableTreeMap.empty(), 0, 0);

  private record WithKeys(Lease lease, ImmutableTreeMap<Bytes, Bytes> keys, long keyBytes) {}

  private final ImmutableTreeMap<Long, WithKeys> byId;
  private final ImmutableTreeMap<Lease, Lease> byExpiry;
  private final ImmutableTreeMap<Long, Integer> countByOwner;
  private final long sizeBytes;
  private final long hash;

  private Leases(
      ImmutableTreeMap<Long, WithKeys> byId,
      ImmutableTreeMap<Lease, Lease> byExpiry,
      ImmutableTreeMap<Long, Integer> countByOwner,
      long sizeBytes,
      long hash) {
    this.byId = byId;
    this.byExpiry = byExpiry;
    this.countByOwner = countByOwner;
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

  /** Returns the keys of a lease in order, or an empty list if the lease does not exist. */
  public List<Bytes> keys(long id) {
    WithKeys found = byId.get(id);
    return found == null ? List.of() : found.keys.keys();
  }

  /** Returns the number of keys of a lease, or 0 if the lease does not exist. */
  public int keyCount(long id) {
    WithKeys found = byId.get(id);
    return found == null ? 0 : found.keys.size();
  }

  /** Returns the total length of the keys of a lease, or 0 if the lease does not exist. */
  long keyBytes(long id) {
    WithKeys found = byId.get(id);
    return found == null ? 0 : found.keyBytes;
  }

  /** Returns the first key of a lease at or after the given key, or null if there is none. */
  @Nullable Bytes ceilingKey(long id, Bytes from) {
    WithKeys found = byId.get(id);
    return found == null ? null : found.keys.ceiling(from);
  }

  /** Returns the earliest lease that has expired at the log time, or null. */
  @Nullable Lease due(long logTimeMillis) {
    Lease next = byExpiry.first();
    return next != null && next.expiryMillis() <= logTimeMillis ? next : null;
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
          byId.with(lease.id(), new WithKeys(lease, ImmutableTreeMap.empty(), 0)),
          byExpiry.with(lease, lease),
          counted(lease.owner(), 1),
          sizeBytes + LEASE_BYTES,
          hash + lease.contentHash());
    }
    return old.lease.equals(lease)
        ? this
        : new Leases(
            byId.with(lease.id(), new WithKeys(lease, old.keys, old.keyBytes)),
            byExpiry.without(old.lease).with(lease, lease),
            countByOwner,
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
        sizeBytes - LEASE_BYTES,
        hash - lease.contentHash());
  }

  /** Attaches a pair to its lease, which must exist. */
  Leases attached(KeyValue pair) {
    WithKeys old = Objects.requireNonNull(byId.get(pair.lease()));
    Bytes key = pair.copyOfKey();
    return withKeys(
        new WithKeys(old.lease, old.keys.with(key, key), old.keyBytes + key.length()),
        ATTACHMENT_BYTES + KeyValue.arrayBytes(key.length()));
  }

  Leases detached(KeyValue pair) {
    WithKeys old = Objects.requireNonNull(byId.get(pair.lease()));
    return withKeys(
        new WithKeys(old.lease, old.keys.without(pair.key()), old.keyBytes - pair.key().length()),
        -ATTACHMENT_BYTES - KeyValue.arrayBytes(pair.key().length()));
  }

  private Leases withKeys(WithKeys changed, long moreBytes) {
    return new Leases(
        byId.with(changed.lease.id(), changed), byExpiry, countByOwner, sizeBytes + moreBytes, hash);
  }
}
