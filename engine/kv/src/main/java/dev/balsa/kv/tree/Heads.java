package dev.balsa.kv.tree;

import dev.balsa.core.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Abbreviated keys for a node: their common prefix, and the next 8 bytes of each key as a number
 * (its head). A search reads only these few cache lines, and compares full keys only if their heads
 * are equal.
 */
final class Heads {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** Limits the memory used by a node. */
  private static final int PREFIX_BYTES_MAX = 128;

  private Heads() {}

  /*
   * Everything is stored in one array to avoid cache misses: the prefix length, the prefix in
   * 8-byte words, and one head per key.
   */

  /** Returns the heads of sorted keys. */
  static long[] of(int count, IntFunction<Bytes> keys) {
    if (count == 0) {
      return new long[1];
    }
    Bytes first = keys.apply(0);
    Bytes last = keys.apply(count - 1);
    int most = Math.min(PREFIX_BYTES_MAX, Math.min(first.length(), last.length()));
    int prefix = 0;
    while (prefix < most && first.at(prefix) == last.at(prefix)) {
      prefix++;
    }
    int start = start(prefix);
    long[] heads = new long[start + count];
    heads[0] = prefix;
    for (int i = 1; i < start; i++) {
      heads[i] = word(first, (i - 1) * Long.BYTES, prefix);
    }
    for (int i = 0; i < count; i++) {
      heads[start + i] = head(heads, keys.apply(i));
    }
    return heads;
  }

  /** Returns a copy with an additional key, or null if the key does not share the prefix. */
  static long @Nullable [] with(long[] heads, int at, Bytes key) {
    if (comparePrefix(heads, key) != 0) {
      return null;
    }
    int place = start(heads[0]) + at;
    long[] copy = Arrays.copyOf(heads, heads.length + 1);
    System.arraycopy(heads, place, copy, place + 1, heads.length - place);
    copy[place] = head(heads, key);
    return copy;
  }

  static long[] without(long[] heads, int at) {
    int place = start(heads[0]) + at;
    long[] copy = Arrays.copyOf(heads, heads.length - 1);
    System.arraycopy(heads, place + 1, copy, place, copy.length - place);
    return copy;
  }

  /**
   * Searches a node for a key, returning the same result as {@link Arrays#binarySearch(long[],
   * long)}.
   */
  static int search(long[] heads, Node node, Bytes key) {
    int start = start(heads[0]);
    int low = 0;
    int high = heads.length - start;
    int outside = comparePrefix(heads, key);
    if (outside != 0) {
      return ~(outside < 0 ? high : low);
    }
    long head = head(heads, key);
    while (low < high) {
      int middle = (low + high) >>> 1;
      long there = heads[start + middle];
      int order =
          there != head ? Long.compareUnsigned(there, head) : node.key(middle).compareTo(key);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ~low;
  }

  private static int comparePrefix(long[] heads, Bytes key) {
    int prefix = (int) heads[0];
    int end = Math.min(prefix, key.length());
    for (int from = 0; from < prefix; from += Long.BYTES) {
      int order = Long.compareUnsigned(heads[1 + from / Long.BYTES], word(key, from, end));
      if (order != 0) {
        return order;
      }
    }
    return prefix - end;
  }

  private static int start(long prefixBytes) {
    return 1 + ((int) prefixBytes + Long.BYTES - 1) / Long.BYTES;
  }

  private static long head(long[] heads, Bytes key) {
    return word(key, (int) heads[0], key.length());
  }

  /** Returns eight bytes of a key, padded with zeros from {@code end}. */
  private static long word(Bytes key, int from, int end) {
    byte[] array = key.sharedArray();
    int offset = key.sharedOffset() + from;
    if (end - from >= Long.BYTES) {
      return (long) LONGS.get(array, offset);
    }
    long word = 0;
    for (int i = 0; i < end - from; i++) {
      word |= (array[offset + i] & 0xffL) << (56 - Byte.SIZE * i);
    }
    return word;
  }
}
