package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.log.Crc32c;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A key-value pair with its revision metadata, equivalent to etcd's {@code KeyValue}. Immutable.
 *
 * <p>A short value shares an array with its key, so retaining {@link #key} also retains the value.
 * A long value is stored in chunks, because garbage collectors round large arrays up to whole pages
 * or regions: with ZGC, 265 kB can occupy 2 MiB.
 *
 * <p>A pair that was read from a table knows only the length and checksum of its value until the
 * store loads it; see {@link #hasValue}.
 */
public final class KeyValue {
  /**
   * The memory charged for a pair in addition to its key and value, in bytes, so that the quota
   * limits heap usage rather than just payload. It includes a margin for tree nodes retained by
   * older views.
   */
  public static final int OVERHEAD_BYTES = 144;

  /** Tables store a key three times, and three more times for a deletion, which always must fit. */
  private static final int KEY_COPIES = 6;

  /** The length of every value chunk except the last. */
  private static final int CHUNK_BYTES = 32 << 10;

  /** The longest array that ZGC and G1 pack densely at every heap size. */
  private static final int SMALL_ARRAY_BYTES = 128 << 10;

  /**
   * The size to which ZGC rounds up a large array. G1 allocates at most twice an array's length.
   */
  private static final long PAGE_BYTES = 2 << 20;

  /** The longest key whose copy in a branch of the tree is covered by {@link #OVERHEAD_BYTES}. */
  private static final int SHORT_KEY_BYTES = 256;

  private static final byte[][] NO_CHUNKS = {};
  private static final int EMPTY_CRC = Crc32c.of(Bytes.EMPTY);

  /** The key, followed by the value unless that is in {@link #chunks}. */
  private final byte[] keyAndValue;

  private final byte[][] chunks;
  private final int keyLength;
  private final int valueLength;
  private final int valueCrc;
  private final int sub;
  private final long createRevision;
  private final long modRevision;
  private final long version;
  private final long lease;

  /** Creates a pair with sub-revision 0, copying the key and value. */
  public KeyValue(
      Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
    this(key, value, createRevision, modRevision, version, lease, 0);
  }

  /** Creates a pair, copying the key and value. */
  public KeyValue(
      Bytes key,
      Bytes value,
      long createRevision,
      long modRevision,
      long version,
      long lease,
      int sub) {
    this(
        joined(key, value.length() <= CHUNK_BYTES ? value : Bytes.EMPTY),
        value.length() <= CHUNK_BYTES ? NO_CHUNKS : split(value),
        key.length(),
        value.length(),
        Crc32c.of(value),
        createRevision,
        modRevision,
        version,
        lease,
        sub);
  }

  private KeyValue(
      byte[] keyAndValue,
      byte[][] chunks,
      int keyLength,
      int valueLength,
      int valueCrc,
      long createRevision,
      long modRevision,
      long version,
      long lease,
      int sub) {
    this.keyAndValue = keyAndValue;
    this.chunks = chunks;
    this.keyLength = keyLength;
    this.valueLength = valueLength;
    this.valueCrc = valueCrc;
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.version = version;
    this.lease = lease;
    this.sub = sub;
  }

  private static byte[] joined(Bytes key, Bytes value) {
    byte[] both = new byte[key.length() + value.length()];
    System.arraycopy(key.sharedArray(), key.sharedOffset(), both, 0, key.length());
    System.arraycopy(value.sharedArray(), value.sharedOffset(), both, key.length(), value.length());
    return both;
  }

  /**
   * Returns a pair whose value is in a table. An empty value counts as loaded. The pair shares the
   * array of a key that fills it.
   */
  public static KeyValue unloaded(
      Bytes key,
      int valueLength,
      int valueCrc,
      long createRevision,
      long modRevision,
      long version,
      long lease,
      int sub) {
    return new KeyValue(
        key.length() == key.sharedArray().length ? key.sharedArray() : key.toArray(),
        NO_CHUNKS,
        key.length(),
        valueLength,
        valueCrc,
        createRevision,
        modRevision,
        version,
        lease,
        sub);
  }

  /** Returns this pair without its loaded value. Its sizes and its hash remain the same. */
  public KeyValue unloaded() {
    return hasValue() ? unloadedWithKey(key()) : this;
  }

  /** Returns a pair with the given key, this pair's metadata, and no loaded value. */
  public KeyValue unloadedWithKey(Bytes key) {
    return unloaded(key, valueLength, valueCrc, createRevision, modRevision, version, lease, sub);
  }

  /**
   * Returns this pair with a value. The caller must check that {@link #valueLength} and {@link
   * #valueCrc} are unchanged.
   */
  public KeyValue withValue(Bytes value) {
    return new KeyValue(key(), value, createRevision, modRevision, version, lease, sub);
  }

  /**
   * Returns this unloaded pair with a value of more than 32 KiB, which is read straight into its
   * chunks. The caller must check that {@link #valueCrc} is unchanged.
   *
   * @param reader fills an array with the bytes of the value from the given offset on
   */
  public KeyValue withLongValue(ObjIntConsumer<byte[]> reader) {
    Check.that(valueLength > CHUNK_BYTES && !hasValue(), "the value is short or loaded");
    byte[][] read = new byte[Math.ceilDiv(valueLength, CHUNK_BYTES)][];
    CRC32C crc = new CRC32C();
    for (int i = 0; i < read.length; i++) {
      read[i] = new byte[Math.min(CHUNK_BYTES, valueLength - i * CHUNK_BYTES)];
      reader.accept(read[i], i * CHUNK_BYTES);
      crc.update(read[i]);
    }
    return new KeyValue(
        keyAndValue,
        read,
        keyLength,
        valueLength,
        (int) crc.getValue(),
        createRevision,
        modRevision,
        version,
        lease,
        sub);
  }

  /**
   * Returns whether the value is in memory. If it is not, the methods that return or compare it
   * throw {@link IllegalStateException}.
   */
  public boolean hasValue() {
    return chunks.length > 0 || keyAndValue.length - keyLength == valueLength;
  }

  /** Returns the CRC32C of the value. */
  public int valueCrc() {
    return valueCrc;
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

  /** Returns the key, which is never empty. */
  public Bytes key() {
    return Bytes.wrap(keyAndValue, 0, keyLength);
  }

  /** Returns a copy of the key, for callers that retain it longer than the pair. */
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
    return valueLength;
  }

  /** Returns the number of chunks that make up the value, at least 1. */
  public int valueChunkCount() {
    return Math.max(1, chunks.length);
  }

  /**
   * Returns a chunk of the value without copying it; the index is below {@link #valueChunkCount}.
   */
  public Bytes valueChunk(int index) {
    Check.that(hasValue(), "the value has not been loaded");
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

  /** Returns the revision at which the key was created. */
  public long createRevision() {
    return createRevision;
  }

  /** Returns the revision at which the key was last modified. */
  public long modRevision() {
    return modRevision;
  }

  /**
   * Returns the zero-based position of the last write within its revision. It is not included in
   * responses, and {@link #equals} ignores it.
   */
  public int sub() {
    return sub;
  }

  /** Returns the number of writes since the key was created, starting at 1. */
  public long version() {
    return version;
  }

  /** Returns the ID of the lease that the key is attached to, or 0 if there is none. */
  public long lease() {
    return lease;
  }

  /** Returns the size that counts toward response limits, in bytes. */
  public long sizeBytes() {
    return (long) OVERHEAD_BYTES + keyLength + valueLength();
  }

  /**
   * Returns the bytes that count toward the quota: {@link #sizeBytes} with the key counted six
   * times, and at least {@link #heapBytes}.
   */
  public long chargedBytes() {
    return Math.max(heapBytes(), sizeBytes() + (KEY_COPIES - 1L) * keyLength);
  }

  /**
   * Returns the memory of this pair in bytes: {@link #sizeBytes}, or more for a long key, which the
   * tree may store twice.
   */
  public long heapBytes() {
    long copyBytes = Math.max(0, arrayBytes(keyLength) - SHORT_KEY_BYTES);
    int arrayLength = keyLength + (valueLength <= CHUNK_BYTES ? valueLength : 0);
    return sizeBytes() - arrayLength + arrayBytes(arrayLength) + copyBytes;
  }

  public KeyValue withoutValue() {
    return unloaded(key(), 0, EMPTY_CRC, createRevision, modRevision, version, lease, sub);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyValue pair
        && keyLength == pair.keyLength
        && valueLength == pair.valueLength
        && valueCrc == pair.valueCrc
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
    Object shown = hasValue() ? value() : "(" + valueLength + " bytes in a table)";
    return "KeyValue[key=%s, value=%s, createRevision=%s, modRevision=%s, version=%s, lease=%s]"
        .formatted(key(), shown, createRevision, modRevision, version, lease);
  }
}
