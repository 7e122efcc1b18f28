package dev.balsa.internal.requests;

import dev.balsa.exception.RejectedException;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.RangeResponse;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A weakly consistent iterator over a range, which holds one page at a time. It reads each page at
 * the current revision, so a compaction cannot make it fail.
 */
public final class RangeIterator<E> implements Iterator<E> {
  private static final int FIRST_PAGE_KEYS = 8;
  private static final int PAGE_KEYS_MAX = 100;

  /** The intended size of a page. A request can limit only its keys, so this is an estimate. */
  private static final int PAGE_BYTES = 4 << 20;

  private final Function<RangeRequest, RangeResponse> reader;
  private final Function<KeyValue, E> element;
  private final Consumer<KeyValue> removal;
  private Iterator<KeyValue> page = Collections.emptyIterator();
  private @Nullable RangeRequest nextPage;
  private @Nullable KeyValue removable;

  /**
   * Creates an iterator without sending a request.
   *
   * @param reader reads a page, which must not be empty if more pairs follow
   */
  public RangeIterator(
      RangeRequest range,
      Function<RangeRequest, RangeResponse> reader,
      Function<KeyValue, E> element,
      Consumer<KeyValue> removal) {
    this.nextPage = range.withLimit(range.keysOnly() ? PAGE_KEYS_MAX : FIRST_PAGE_KEYS);
    this.reader = reader;
    this.element = element;
    this.removal = removal;
  }

  /** Returns a spliterator without a size, which could change during the traversal. */
  public static <E> Spliterator<E> spliterator(Iterator<E> iterator, int characteristics) {
    int common = Spliterator.CONCURRENT | Spliterator.NONNULL | Spliterator.ORDERED;
    return Spliterators.spliteratorUnknownSize(iterator, common | characteristics);
  }

  /** Reads a range that has a limit, and lowers the limit until the response fits the budget. */
  public static RangeResponse readPage(
      RangeRequest page, Function<RangeRequest, RangeResponse> reader) {
    try {
      return reader.apply(page);
    } catch (RejectedException rejected) {
      if (page.limit() == 1 || !isTooLarge(rejected)) {
        throw rejected;
      }
      return readPage(page.withLimit(Math.max(1, page.limit() / 8)), reader);
    }
  }

  static boolean isTooLarge(RuntimeException failure) {
    return failure instanceof RejectedException rejected
        && rejected.reason() == RejectedException.Reason.TOO_LARGE;
  }

  /** Returns the request for the page after a response, or null if that was the last one. */
  public static @Nullable RangeRequest rest(RangeRequest page, RangeResponse response) {
    if (!response.more()) {
      return null;
    }
    RangeRequest rest =
        RangeRequest.range(KeyLayout.after(response.kvs().getLast().key()), page.rangeEnd())
            .withLimit(page.limit());
    return page.keysOnly() ? rest.withoutValues() : rest;
  }

  @Override
  public boolean hasNext() {
    RangeRequest request = nextPage;
    if (!page.hasNext() && request != null) {
      RangeResponse response = readPage(request, reader);
      page = response.kvs().iterator();
      long largest = response.kvs().stream().mapToLong(KeyValue::sizeBytes).max().orElse(1);
      int limit = Math.clamp(PAGE_BYTES / largest, 1, PAGE_KEYS_MAX);
      nextPage = rest(request.withLimit(limit), response);
    }
    return page.hasNext();
  }

  @Override
  public E next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    removable = page.next();
    return element.apply(removable);
  }

  @Override
  public void remove() {
    if (removable == null) {
      throw new IllegalStateException("call next() before remove()");
    }
    removal.accept(removable);
    removable = null;
  }
}
