package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.keys.LookaheadIterator;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link RevisionView#descending}. Not thread-safe. */
final class DescendingIterator extends LookaheadIterator<KeyValue> {
  /** The number of parts into which a range is split, and the size of one that is reversed. */
  private static final int PARTS = 32;

  /** A range with at most {@code count} keys. */
  private record Part(KeyRange keys, long count) {}

  private final Function<KeyRange, Iterator<KeyValue>> ascending;
  private final Deque<Part> parts = new ArrayDeque<>();
  private final Deque<KeyValue> pairs = new ArrayDeque<>();

  DescendingIterator(Function<KeyRange, Iterator<KeyValue>> ascending) {
    this.ascending = ascending;
  }

  /** Adds a range of at most {@code count} keys, which are greater than all earlier ones. */
  DescendingIterator add(KeyRange keys, long count) {
    parts.push(new Part(keys, count));
    return this;
  }

  @Override
  protected @Nullable KeyValue advance() {
    while (pairs.isEmpty() && !parts.isEmpty()) {
      Part part = parts.pop();
      if (part.count <= PARTS) {
        ascending.apply(part.keys).forEachRemaining(pairs::push);
      } else {
        split(part);
      }
    }
    return pairs.poll();
  }

  private void split(Part part) {
    long size = Math.max(PARTS, Math.ceilDiv(part.count, PARTS));
    Bytes from = part.keys.from();
    long position = 0;
    for (Iterator<KeyValue> scan = ascending.apply(part.keys); scan.hasNext(); position++) {
      KeyValue pair = scan.next();
      if (position > 0 && position % size == 0) {
        add(new KeyRange(from, pair.key()), size);
        from = pair.key();
      }
    }
    add(new KeyRange(from, part.keys.to()), size);
  }
}
