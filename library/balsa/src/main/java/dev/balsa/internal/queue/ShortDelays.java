package dev.balsa.internal.queue;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The elements of a queue whose short delays an instance is timing. An element that is missing here
 * is only late, because the lease of its group times it too. Thread-safe.
 */
final class ShortDelays {
  private static final int ELEMENTS_MAX = 10_000;

  private record Element(Bytes key, int valueBytes, long dueNanos, long number) {}

  private final ApplicationThreads threads;
  private final long originNanos;
  private final Map<Bytes, Element> byKey = new HashMap<>();
  private final NavigableSet<Element> byTime =
      new TreeSet<>(Comparator.comparingLong(Element::dueNanos).thenComparingLong(Element::number));
  private long added;

  ShortDelays(ApplicationThreads threads) {
    this.threads = threads;
    this.originNanos = threads.nanos();
  }

  private long nowNanos() {
    return threads.nanos() - originNanos;
  }

  /** Starts the delay of an element that is already stored. It allows for 1% of drift. */
  synchronized void add(Bytes key, int valueBytes, Duration delay) {
    long dueNanos = nowNanos() + delay.toNanos() + delay.toNanos() / 100;
    Element element = new Element(key, valueBytes, dueNanos, added++);
    if (byKey.putIfAbsent(key, element) == null) {
      byTime.add(element);
    }
    if (byKey.size() > ELEMENTS_MAX) {
      remove(byTime.first().key());
    }
  }

  synchronized void remove(Bytes key) {
    Element element = byKey.remove(key);
    if (element != null) {
      byTime.remove(element);
    }
  }

  synchronized boolean isEmpty() {
    return byKey.isEmpty();
  }

  /** Returns a deadline, or the time at which the next element is due if that is earlier. */
  synchronized Deadline nextOr(Deadline limit) {
    return byTime.isEmpty()
        ? limit
        : limit.earlier(new Deadline(threads, originNanos, byTime.first().dueNanos()));
  }

  /** Returns the keys of the first elements that are due, as many as one write can move. */
  synchronized List<Bytes> due() {
    List<Bytes> batch = new ArrayList<>();
    long nowNanos = nowNanos();
    long bytes = 0;
    for (Element element : byTime) {
      bytes += element.valueBytes();
      if (element.dueNanos() > nowNanos || DelayedElements.isFull(batch.size(), bytes)) {
        break;
      }
      batch.add(element.key());
    }
    return batch;
  }
}
