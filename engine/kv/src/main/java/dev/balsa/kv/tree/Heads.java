package dev.balsa.kv.tree;

import dev.balsa.core.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a node in short: their common prefix, and of each the next 8 bytes as a number. A
 * search reads these few cache lines, and looks at a key itself only if its head is that of the
 * wanted key.
 */
final class Heads {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** Bounds the memory of a node. */
  private static final int PREFIX_BYTES_MAX = 128;

  private Heads() {}

  /*
   * All of it is one array, since each further object would be a cache miss:
   *   the length of the prefix, the prefix in words of 8 bytes, a head for each key.
   */

  /** The heads of keys that are in order. */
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

  /** A copy with one more key, or null if that key has another prefix. */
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
   * Finds a key among those of a node, with the result of {@link Arrays#binarySearch(long[],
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

  /** Eight bytes of a key, with zeros from {@code end} on. */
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
