package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.codec.SnapshotInput;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.history.History;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds a store offline, for an import, from changes that already have revisions. Changes must be
 * added in order of revision and sub-revision; leases may be added at any time. Not thread-safe.
 */
public final class StoreBuilder {
  /** The largest imported revision or version. Later writes can never make it overflow. */
  private static final long COUNTER_MAX = 1L << 62;

  private Tree tree = Tree.EMPTY;
  private History history = History.EMPTY;
  private ControlState control = ControlState.EMPTY;
  private long revision = StoreView.EMPTY.revision();
  private int sub = Integer.MAX_VALUE;
  private final Map<Long, Long> ttlSecondsById = new TreeMap<>();

  /** Creates a builder for an initially empty store. */
  public StoreBuilder() {}

  /**
   * Writes a pair at its {@link KeyValue#modRevision} and {@link KeyValue#sub}.
   *
   * @throws IllegalArgumentException if the pair is invalid or out of order
   */
  public void put(KeyValue pair) {
    Check.range("the length of a key", pair.key().length(), 1, SnapshotInput.BYTES_MAX);
    Check.range("the length of a value", pair.valueLength(), 0, SnapshotInput.BYTES_MAX);
    Check.range("createRevision", pair.createRevision(), 2, pair.modRevision());
    Check.range("version", pair.version(), 1, COUNTER_MAX);
    add(new Change(pair.modRevision(), pair.sub(), pair.key(), tree.find(pair.key()), pair));
    tree = tree.with(pair);
  }

  /**
   * Deletes a key, which may be absent if its pair was compacted.
   *
   * @throws IllegalArgumentException if the change is out of order
   */
  public void delete(Bytes key, long atRevision, int atSub) {
    KeyValue old = tree.find(key);
    add(new Change(atRevision, atSub, key, old, null));
    tree = old == null ? tree : tree.without(key);
  }

  private void add(Change change) {
    Check.range("a revision", change.revision(), 1, COUNTER_MAX);
    if (change.sub() < 0
        || change.revision() < revision
        || (change.revision() == revision && change.sub() <= sub)) {
      throw new IllegalArgumentException(
          "change %s of revision %s is out of order: the store is at revision %s"
              .formatted(change.sub(), change.revision(), revision));
    }
    revision = change.revision();
    sub = change.sub();
    history = history.with(change);
  }

  /**
   * Adds or replaces a lease, which starts with its full time to live.
   *
   * @throws IllegalArgumentException if the ID is 0, or the time to live is not 1 to {@link
   *     LeaseGrantRequest#TTL_SECONDS_MAX}
   */
  public void lease(long id, long ttlSeconds) {
    Check.range("ttlSeconds", ttlSeconds, 1, LeaseGrantRequest.TTL_SECONDS_MAX);
    if (id == 0) {
      throw new IllegalArgumentException("lease ID must not be 0");
    }
    ttlSecondsById.put(id, ttlSeconds);
  }

  /**
   * Replaces the users and roles.
   *
   * @throws IllegalArgumentException if their revision is above 2<sup>62</sup>
   */
  public void auth(AuthState auth) {
    Check.range("the auth revision", auth.revision(), 1, COUNTER_MAX);
    control = control.withAuth(auth);
  }

  /**
   * Drops the history before a revision, and raises the store's revision to it if that is lower.
   *
   * @throws IllegalArgumentException if the revision is above 2<sup>62</sup>
   */
  public void compact(long compactRevision) {
    Check.range("the compact revision", Math.max(0, compactRevision), 0, COUNTER_MAX);
    if (compactRevision >= revision) {
      revision = compactRevision;
      sub = Integer.MAX_VALUE;
    }
    if (compactRevision > history.compactRevision()) {
      history = history.compacted(compactRevision);
    }
  }

  /**
   * Builds a view of the current contents, in linear time. An unknown lease that a pair refers to
   * has expired at the source, and is created with a time to live of one second.
   *
   * @param appliedIndex an index lower than that of the first entry that the store will apply
   */
  public StoreView build(long appliedIndex) {
    List<KeyValue> pairs = new ArrayList<>(tree.size());
    tree.scan(KeyRange.ALL, pairs::add);
    Leases leases = Leases.EMPTY;
    for (Map.Entry<Long, Long> lease : ttlSecondsById.entrySet()) {
      leases = leases.with(Lease.startingAt(0, lease.getKey(), lease.getValue(), 0));
    }
    long bytes = 0;
    long hash = 0;
    for (KeyValue pair : pairs) {
      bytes += pair.heapBytes();
      hash += ContentHash.of(pair);
      if (pair.lease() != 0) {
        if (leases.get(pair.lease()) == null) {
          leases = leases.with(Lease.startingAt(0, pair.lease(), 1, 0));
        }
        leases = leases.attached(pair);
      }
    }
    return new StoreView(
        KeyIndex.of(tree), revision, appliedIndex, bytes, hash, history, control.withLeases(leases));
  }
}
