package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One put or deletion of one key. Immutable; it shares its pairs with the tree and with other
 * changes.
 */
public final class Change {
  /** The memory of a change beside its pairs, in bytes. */
  static final int OVERHEAD_BYTES = 56;

  private final long revision;
  private final int sub;
  private final @Nullable KeyValue before;
  private final @Nullable KeyValue after;

  /** Empty if one of the pairs has the key, which saves an object for each change. */
  private final Bytes ownKey;

  /** Both pairs, where present, must have the key. */
  public Change(
      long revision, int sub, Bytes key, @Nullable KeyValue before, @Nullable KeyValue after) {
    this.revision = revision;
    this.sub = sub;
    this.before = before;
    this.after = after;
    this.ownKey = before == null && after == null ? Bytes.wrap(key.toArray()) : Bytes.EMPTY;
  }

  /** All changes of one transaction, or of one lease's end, have the same revision. */
  public long revision() {
    return revision;
  }

  /** The place among the changes of the revision, from 0. */
  public int sub() {
    return sub;
  }

  /** May share its array with a value, see {@link KeyValue}. */
  public Bytes key() {
    KeyValue pair = after != null ? after : before;
    return pair != null ? pair.key() : ownKey;
  }

  /**
   * The replaced pair; null for a creation, and for a change at the revision of the latest
   * compaction.
   */
  public @Nullable KeyValue before() {
    return before;
  }

  /** The new pair; null for a deletion. */
  public @Nullable KeyValue after() {
    return after;
  }

  /**
   * The memory that dropping this change frees. The new pair is counted by the tree or by a later
   * change.
   */
  long sizeBytes() {
    return OVERHEAD_BYTES
        + (before != null ? before.heapBytes() : KeyValue.arrayBytes(ownKey.length()));
  }

  /** This change without a pair of an earlier revision. */
  Change compacted() {
    return before == null || before.modRevision() == revision
        ? this
        : new Change(revision, sub, key(), null, after);
  }

  /** Like the size, it leaves the content of the new pair to the tree or to a later change. */
  long contentHash() {
    long hash = ContentHash.add(ContentHash.add(after == null ? 1 : 2, revision), sub);
    return ContentHash.mixed(
        before != null
            ? ContentHash.add(hash, ContentHash.of(before))
            : ContentHash.add(hash, ownKey));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Change change
        && revision == change.revision
        && sub == change.sub
        && ownKey.equals(change.ownKey)
        && Objects.equals(before, change.before)
        && Objects.equals(after, change.after);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(revision) + sub;
  }

  @Override
  public String toString() {
    return "Change[revision=%s, sub=%s, key=%s, before=%s, after=%s]"
        .formatted(revision, sub, key(), before, after);
  }
}
