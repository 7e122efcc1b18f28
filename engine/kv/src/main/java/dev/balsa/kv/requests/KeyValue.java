package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value and history, as etcd's {@code KeyValue}. Immutable. A short value shares one
 * array with its key, so a holder of {@link #key} keeps it in memory, too. A long value is stored
 * in chunks, because garbage collectors round a large array up to whole pages or regions: under
 * ZGC, 265 kB can occupy 2 MiB.
 */
public final class KeyValue {
  /**
   * The memory of a pair beside its key and value, in bytes; counted so that the quota bounds the
   * heap and not only the payload. {@code bin/bench store} measures less; the rest is for the nodes
   * that older views keep.
   */
  public static final int OVERHEAD_BYTES = 144;

  /** The length of every chunk of a value but the last. A multiple of 8, as the hash requires. */
  private static final int CHUNK_BYTES = 32 << 10;

  /** The longest array that ZGC and G1 pack densely at every heap size. */
  private static final int SMALL_ARRAY_BYTES = 128 << 10;

  /** ZGC rounds a large array up to this. G1 allocates no more for the longest key. */
  private static final long PAGE_BYTES = 2 << 20;

  private static final byte[][] NO_CHUNKS = {};

  /** The key, followed by the value unless that is in {@link #chunks}. */
  private final byte[] keyAndValue;

  private final byte[][] chunks;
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
    int inlineBytes = value.length() <= CHUNK_BYTES ? value.length() : 0;
    this.keyAndValue = new byte[keyLength + inlineBytes];
    this.chunks = inlineBytes == value.length() ? NO_CHUNKS : split(value);
    System.arraycopy(key.sharedArray(), key.sharedOffset(), keyAndValue, 0, keyLength);
    System.arraycopy(
        value.sharedArray(), value.sharedOffset(), keyAndValue, keyLength, inlineBytes);
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.version = version;
    this.lease = lease;
    this.sub = sub;
  }

  private static byte[][] split(Bytes value) {
    byte[][] chunks = new byte[Math.ceilDiv(value.length(), CHUNK_BYTES)][];
    Arrays.setAll(chunks, index -> chunk(value, index).toArray());
    return chunks;
  }

  private static Bytes chunk(Bytes value, int index) {
    int from = Math.min(index * CHUNK_BYTES, value.length());
    return value.slice(from, Math.min(from + CHUNK_BYTES, value.length()));
  }

  /**
   * Returns the bytes that an array of a given length counts against the quota. The result is the
   * same on every member, so for a large array it is the worst case of all collectors.
   */
  public static long arrayBytes(int length) {
    return length <= SMALL_ARRAY_BYTES ? length : (length / PAGE_BYTES + 1) * PAGE_BYTES;
  }

  /** At least one byte. */
  public Bytes key() {
    return Bytes.wrap(keyAndValue, 0, keyLength);
  }

  /** The key in an array of its own, for a holder that outlives the pair. */
  public Bytes copyOfKey() {
    return Bytes.wrap(Arrays.copyOf(keyAndValue, keyLength));
  }

  /** Returns the value, which may be empty. Copies it if it has more than one chunk. */
  public Bytes value() {
    if (chunks.length == 0) {
      return valueChunk(0);
    }
    byte[] value = new byte[valueLength()];
    for (int i = 0; i < chunks.length; i++) {
      System.arraycopy(chunks[i], 0, value, i * CHUNK_BYTES, chunks[i].length);
    }
    return Bytes.wrap(value);
  }

  /** Returns the length of the value in bytes, without copying it. */
  public int valueLength() {
    return chunks.length == 0
        ? keyAndValue.length - keyLength
        : (chunks.length - 1) * CHUNK_BYTES + chunks[chunks.length - 1].length;
  }

  /** Returns the number of chunks that make up the value, at least 1. */
  public int valueChunkCount() {
    return Math.max(1, chunks.length);
  }

  /**
   * Returns a chunk of the value without copying it; the index is below {@link #valueChunkCount}.
   */
  public Bytes valueChunk(int index) {
    return chunks.length == 0
        ? Bytes.wrap(keyAndValue, keyLength, keyAndValue.length - keyLength)
        : Bytes.wrap(chunks[index]);
  }

  /** Compares the value with given bytes as {@link Bytes#compareTo} does, without copying it. */
  public int compareValueTo(Bytes other) {
    int order = 0;
    for (int i = 0; order == 0 && i < valueChunkCount(); i++) {
      order = valueChunk(i).compareTo(chunk(other, i));
    }
    return order != 0 ? order : valueLength() - other.length();
  }

  /** Compares the values of two pairs as {@link Bytes#compareTo} does, without copying them. */
  public int compareValueTo(KeyValue other) {
    int order = 0;
    for (int i = 0; order == 0 && i < Math.min(valueChunkCount(), other.valueChunkCount()); i++) {
      order = valueChunk(i).compareTo(other.valueChunk(i));
    }
    return order != 0 ? order : valueLength() - other.valueLength();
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

  /** The size that counts against the limits of a response, in bytes. */
  public long sizeBytes() {
    return (long) OVERHEAD_BYTES + keyLength + valueLength();
  }

  /** The size that counts against the quota: {@link #sizeBytes}, or more for a very long key. */
  public long heapBytes() {
    return sizeBytes() - keyAndValue.length + arrayBytes(keyAndValue.length);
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
        && Arrays.equals(keyAndValue, pair.keyAndValue)
        && Arrays.deepEquals(chunks, pair.chunks);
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
