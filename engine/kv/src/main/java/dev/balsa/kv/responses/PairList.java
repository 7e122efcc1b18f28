package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KeyValue;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The pairs of a response. It refers to the store's pairs, so it costs one reference per pair
 * regardless of their size, and it allocates no large array. Immutable.
 */
public final class PairList extends AbstractList<KeyValue> implements RandomAccess {
  private static final int CHUNK_PAIRS = 4096;

  private final List<List<KeyValue>> chunks;
  private final int size;
  private final boolean keysOnly;
  private final boolean reversed;

  private PairList(Builder builder, boolean keysOnly, boolean reversed) {
    this.chunks = builder.chunks;
    this.size = builder.size;
    this.keysOnly = keysOnly;
    this.reversed = reversed;
  }

  /** Returns an immutable list of the pairs, and copies them only if necessary. */
  static List<KeyValue> copyOf(List<KeyValue> pairs) {
    return pairs instanceof PairList ? pairs : List.copyOf(pairs);
  }

  @Override
  public KeyValue get(int index) {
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

    /** Appends a pair. */
    public void add(KeyValue pair) {
      if (size++ % CHUNK_PAIRS == 0) {
        chunks.add(new ArrayList<>());
      }
      chunks.getLast().add(pair);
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
     */
    public PairList build(boolean keysOnly, boolean reversed) {
      return new PairList(this, keysOnly, reversed);
    }
  }
}
