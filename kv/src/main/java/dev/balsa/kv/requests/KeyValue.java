package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value and history, as etcd's {@code KeyValue}. Immutable. Key and value share one
 * array, so a holder of {@link #key} keeps the value in memory, too.
 */
public final class KeyValue {
  /**
   * The memory of a pair beside its key and value, in bytes; counted so that the quota bounds the
   * heap and not only the payload. {@code balsa bench store} measures less; the rest is for the
   * nodes that older views keep.
   */
  public static final int OVERHEAD_BYTES = 144;

  private final byte[] keyAndValue;
  private final int keyLength;
  private final int sub;
  private final long createRevision;
  private final long modRevision;
  private final long version;
  private final long lease;

  /** A pair that was the first change of its revision. Copies key and value. */
  public KeyValue(
      Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    this(key, value, createRevision, modRevision, version, lease, 0);
  }

  /** Copies key and value. */
  public KeyValue(
      Bytes key,
      Bytes value,
      long createRevision,
      long modRevision,
      long version,
      long lease,
      int sub) {
    this.keyLength = key.length();
    this.keyAndValue = new byte[keyLength + value.length()];
    System.arraycopy(key.sharedArray(), key.sharedOffset(), keyAndValue, 0, keyLength);
    System.arraycopy(
        value.sharedArray(), value.sharedOffset(), keyAndValue, keyLength, value.length());
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.version = version;
    this.lease = lease;
    this.sub = sub;
  }

  /** At least one byte. */
  public Bytes key() {
    return Bytes.wrap(keyAndValue, 0, keyLength);
  }

  /** The key in an array of its own, for a holder that outlives the pair. */
  public Bytes copyOfKey() {
    return Bytes.wrap(Arrays.copyOf(keyAndValue, keyLength));
  }

  /** May be empty. */
  public Bytes value() {
    return Bytes.wrap(keyAndValue, keyLength, keyAndValue.length - keyLength);
  }

  /** The revision of the write that created the key. */
  public long createRevision() {
    return createRevision;
  }

  /** The revision of the latest write to the key. */
  public long modRevision() {
    return modRevision;
  }

  /**
   * The place of that write among the changes of its revision, from 0. Answers do not carry it, and
   * {@link #equals} ignores it.
   */
  public int sub() {
    return sub;
  }

  /** The number of writes since creation, from 1. */
  public long version() {
    return version;
  }

  /** The id of the lease that the key is attached to, 0 for none. */
  public long lease() {
    return lease;
  }

  /** The size that counts against the quota, in bytes. */
  public long sizeBytes() {
    return (long) OVERHEAD_BYTES + keyAndValue.length;
  }

  public KeyValue withoutValue() {
    return new KeyValue(key(), Bytes.EMPTY, createRevision, modRevision, version, lease, sub);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyValue pair
        && keyLength == pair.keyLength
        && createRevision == pair.createRevision
        && modRevision == pair.modRevision
        && version == pair.version
        && lease == pair.lease
        && Arrays.equals(keyAndValue, pair.keyAndValue);
  }

  @Override
  public int hashCode() {
    return 31 * key().hashCode() + Long.hashCode(modRevision);
  }

  @Override
  public String toString() {
    return "KeyValue[key=%s, value=%s, createRevision=%s, modRevision=%s, version=%s, lease=%s]"
        .formatted(key(), value(), createRevision, modRevision, version, lease);
  }
}
