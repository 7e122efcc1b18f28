package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KeyValue;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The pairs of a large response. The list holds none of them: each iteration reads them from the
 * view of the request, so it needs a fixed amount of memory, may block, and requires that the view
 * is pinned. Access by index takes linear time. Immutable.
 */
public final class PairList extends AbstractList<KeyValue> {
  /** A scan holds up to about this many keys, in the blocks of its tables and for reversing. */
  public static final int HELD_KEYS = 48;

  private final int size;
  private final Function<BooleanSupplier, Iterator<KeyValue>> scan;
  private final UnaryOperator<KeyValue> loader;

  /**
   * Creates a list.
   *
   * @param scan implements {@link #scan}, except that it may continue after {@code size} pairs
   * @param loader implements {@link #load}
   */
  public PairList(
      int size,
      Function<BooleanSupplier, Iterator<KeyValue>> scan,
      UnaryOperator<KeyValue> loader) {
    this.size = size;
    this.scan = scan;
    this.loader = loader;
  }

  /** Returns an immutable list of the pairs, and copies them only if necessary. */
  static List<KeyValue> copyOf(List<KeyValue> pairs) {
    return pairs instanceof PairList ? pairs : List.copyOf(pairs);
  }

  /**
   * Returns the pairs of any response's list without loading their values, which suffices to
   * compute their sizes.
   *
   * @param isCanceled polled during a long scan; if it returns true, the stream throws {@link
   *     java.util.concurrent.CancellationException}
   */
  public static Stream<KeyValue> scan(List<KeyValue> pairs, BooleanSupplier isCanceled) {
    if (pairs instanceof PairList list) {
      Iterator<KeyValue> iterator = list.scan.apply(isCanceled);
      return IntStream.range(0, list.size).mapToObj(index -> iterator.next());
    }
    return pairs.stream();
  }

  /** Like {@link #scan}, but loads each value when the stream reaches it. */
  public static Stream<KeyValue> load(List<KeyValue> pairs, BooleanSupplier isCanceled) {
    return pairs instanceof PairList list
        ? scan(list, isCanceled).map(list.loader)
        : pairs.stream();
  }

  @Override
  public Iterator<KeyValue> iterator() {
    return load(this, () -> false).iterator();
  }

  @Override
  public Spliterator<KeyValue> spliterator() {
    return load(this, () -> false).spliterator();
  }

  @Override
  public KeyValue get(int index) {
    Objects.checkIndex(index, size);
    Iterator<KeyValue> pairs = scan.apply(() -> false);
    for (int i = 0; i < index; i++) {
      pairs.next();
    }
    return loader.apply(pairs.next());
  }

  @Override
  public int size() {
    return size;
  }
}
