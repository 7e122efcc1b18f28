package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Computes 64-bit hashes of the parts of a store. The store's hash is their sum, so a write can
 * update it incrementally.
 */
public final class ContentHash {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ODD = 0x9e3779b97f4a7c15L;

  private ContentHash() {}

  static long of(KeyValue pair) {
    long hash = add(0, pair.createRevision());
    hash = add(hash, pair.modRevision());
    hash = add(hash, pair.sub());
    hash = add(hash, pair.version());
    hash = add(hash, pair.lease());
    hash = add(hash, pair.key());
    hash = add(hash, pair.valueLength());
    return mixed(add(hash, pair.valueCrc()));
  }

  /** Mixes the bits of a value so that each input bit affects all output bits. */
  public static long mixed(long value) {
    long mixed = value;
    mixed = (mixed ^ (mixed >>> 33)) * 0xff51afd7ed558ccdL;
    mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return mixed ^ (mixed >>> 33);
  }

  /** Returns the hash combined with a number. */
  public static long add(long hash, long value) {
    return Long.rotateLeft((hash ^ value) * ODD, 31);
  }

  /** Returns the hash combined with a byte string and its length. */
  public static long add(long hash, Bytes bytes) {
    byte[] array = bytes.sharedArray();
    int position = bytes.sharedOffset();
    int end = position + bytes.length();
    long sum = add(hash, bytes.length());
    for (; position <= end - Long.BYTES; position += Long.BYTES) {
      sum = add(sum, (long) LONGS.get(array, position));
    }
    for (; position < end; position++) {
      sum = add(sum, array[position]);
    }
    return sum;
  }
}
