package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KeyValue;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The pairs of a response. It refers to the store's pairs, so it costs one reference per pair
 * regardless of their size, and it allocates no large array. Immutable.
 */
public final class PairList extends AbstractList<KeyValue> implements RandomAccess {
  private static final int CHUNK_PAIRS = 4096;

  private final List<List<KeyValue>> chunks;
  private final int size;
  private final long heapBytes;
  private final long sharedBytes;
  private final boolean keysOnly;
  private final boolean reversed;

  private final int unloadedBytesMax;

  /** Non-null if some values are loaded on each access. */
  private final @Nullable UnaryOperator<KeyValue> loader;

  private PairList(
      Builder builder,
      boolean keysOnly,
      boolean reversed,
      @Nullable UnaryOperator<KeyValue> loader) {
    this.loader = loader;
    this.unloadedBytesMax = builder.unloadedBytesMax;
    this.chunks = builder.chunks;
    this.size = builder.size;
    this.heapBytes = builder.heapBytes - builder.unloadedBytes;
    this.sharedBytes = builder.sharedBytes;
    this.keysOnly = keysOnly;
    this.reversed = reversed;
  }

  /** Returns an immutable list of the pairs, and copies them only if necessary. */
  static List<KeyValue> copyOf(List<KeyValue> pairs) {
    return pairs instanceof PairList ? pairs : List.copyOf(pairs);
  }

  /** Returns the memory of the pairs that a list retains, including any hidden values. */
  public static long heapBytes(List<KeyValue> pairs) {
    if (pairs instanceof PairList list) {
      return list.heapBytes;
    }
    long bytes = 0;
    for (KeyValue pair : pairs) {
      bytes += pair.heapBytes();
    }
    return bytes;
  }

  /** Returns the part of {@link #heapBytes} that is known to be values in the store's memory. */
  public static long sharedBytes(List<KeyValue> pairs) {
    return pairs instanceof PairList list ? list.sharedBytes : 0;
  }

  /** Returns the size of the largest value that {@link #get} loads from a table, or 0 if none. */
  public static long deferredBytes(List<KeyValue> pairs) {
    return pairs instanceof PairList list && list.loader != null ? list.unloadedBytesMax : 0;
  }

  /** Returns a pair of a list without reading a table, so it may lack its value. */
  public static KeyValue peek(List<KeyValue> pairs, int index) {
    return pairs instanceof PairList list ? list.peek(index) : pairs.get(index);
  }

  /** Returns the sum of a measure, such as {@link #heapBytes}, over all pairs of a response. */
  public static long sum(ResponseOp response, ToLongFunction<List<KeyValue>> measure) {
    return switch (response) {
      case PutResponse put -> {
        KeyValue previous = put.prevKv();
        yield previous == null ? 0 : measure.applyAsLong(List.of(previous));
      }
      case RangeResponse range -> measure.applyAsLong(range.kvs());
      case DeleteRangeResponse delete -> measure.applyAsLong(delete.prevKvs());
      case TxnResponse txn -> txn.responses().stream().mapToLong(each -> sum(each, measure)).sum();
    };
  }

  @Override
  public KeyValue get(int index) {
    return loader == null ? peek(index) : loader.apply(peek(index));
  }

  private KeyValue peek(int index) {
    Objects.checkIndex(index, size);
    int at = reversed ? size - 1 - index : index;
    KeyValue pair = chunks.get(at / CHUNK_PAIRS).get(at % CHUNK_PAIRS);
    return keysOnly ? pair.withoutValue() : pair;
  }

  @Override
  public int size() {
    return size;
  }

  /** Collects pairs. It must not be used after {@link #build}. Not thread-safe. */
  public static final class Builder {
    private final List<List<KeyValue>> chunks = new ArrayList<>();
    private int size;
    private long heapBytes;
    private long sharedBytes;
    private long unloadedBytes;
    private int unloadedBytesMax;

    /** Appends a pair as it was found in the store. */
    public void add(KeyValue pair) {
      sharedBytes += pair.hasValue() ? pair.valueLength() : 0;
      addLoaded(pair);
    }

    /** Appends a pair whose value may have been loaded from a table. */
    public void addLoaded(KeyValue pair) {
      if (size++ % CHUNK_PAIRS == 0) {
        chunks.add(new ArrayList<>());
      }
      chunks.getLast().add(pair);
      heapBytes += pair.heapBytes();
      if (!pair.hasValue()) {
        unloadedBytes += pair.valueLength();
        unloadedBytesMax = Math.max(unloadedBytesMax, pair.valueLength());
      }
    }

    /** Returns the number of pairs so far. */
    public int size() {
      return size;
    }

    /**
     * Returns the list.
     *
     * @param keysOnly whether to hide the values, which the list still retains
     * @param reversed whether the last pair that was added comes first
     * @param loader returns a pair with its value
     */
    public PairList build(boolean keysOnly, boolean reversed, UnaryOperator<KeyValue> loader) {
      if (!keysOnly && unloadedBytes > 0) {
        chunks.forEach(chunk -> chunk.replaceAll(loader));
        unloadedBytes = 0;
      }
      return new PairList(this, keysOnly, reversed, null);
    }

    /** Like {@link #build}, but the list calls the loader on each access and retains no value. */
    public PairList buildDeferred(boolean reversed, UnaryOperator<KeyValue> loader) {
      return new PairList(this, false, reversed, unloadedBytes > 0 ? loader : null);
    }
  }
}
