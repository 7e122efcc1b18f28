package dev.balsa.internal.data;

import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.responses.RangeResponse;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A weakly consistent iterator over a map. It reads each page at the current revision, so a
 * compaction cannot make it fail.
 */
final class MapIterator<K, E> implements Iterator<E> {
  private static final int PAGE_KEYS = 100;

  private final MapRecipe<K, ?> map;
  private final Function<KeyValue, E> element;
  private Iterator<KeyValue> page = Collections.emptyIterator();
  private boolean hasMorePages = true;
  private @Nullable KeyValue last;
  private boolean canRemove;

  MapIterator(MapRecipe<K, ?> map, Function<KeyValue, E> element) {
    this.map = map;
    this.element = element;
  }

  /** Returns a spliterator without a size, which could change during the traversal. */
  static <E> Spliterator<E> spliterator(Iterator<E> iterator, int characteristics) {
    int common = Spliterator.CONCURRENT | Spliterator.NONNULL | Spliterator.ORDERED;
    return Spliterators.spliteratorUnknownSize(iterator, common | characteristics);
  }

  @Override
  public boolean hasNext() {
    if (!page.hasNext() && hasMorePages) {
      RangeResponse response = map.pairsAfter(last == null ? null : last.key(), PAGE_KEYS);
      page = response.kvs().iterator();
      hasMorePages = response.more();
    }
    return page.hasNext();
  }

  @Override
  public E next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    last = page.next();
    canRemove = true;
    return element.apply(last);
  }

  @Override
  public void remove() {
    if (last == null || !canRemove) {
      throw new IllegalStateException("call next() before remove()");
    }
    map.remove(map.key(last));
    canRemove = false;
  }
}
