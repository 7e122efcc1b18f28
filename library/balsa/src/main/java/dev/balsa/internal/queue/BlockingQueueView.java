package dev.balsa.internal.queue;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.RangeIterator;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.Retries;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.log.Uninterruptibly;
import dev.balsa.recipes.DistributedQueue;
import java.time.Duration;
import java.util.AbstractQueue;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The elements of a queue that are neither delayed nor being delivered. Thread-safe. */
final class BlockingQueueView<T> extends AbstractQueue<T> implements BlockingQueue<T> {
  private final DistributedQueue<T> queue;
  private final QueueConsumer consumer;
  private final Requests requests;
  private final AvailableElements available;
  private final Codec<T> codec;

  BlockingQueueView(DistributedQueue<T> queue, QueueConsumer consumer, Codec<T> codec) {
    this.queue = queue;
    this.consumer = consumer;
    this.requests = consumer.context().requests();
    this.available = consumer.available();
    this.codec = codec;
  }

  @Override
  public boolean offer(T element) {
    Bytes value = KeyHandle.encode(codec, Objects.requireNonNull(element, "element"));
    requests
        .write(
            new PutSequentialRequest(consumer.keys().ready(), value), PutSequentialResponse.class)
        .awaitUninterruptibly();
    return true;
  }

  @Override
  public boolean offer(T element, long timeout, TimeUnit unit) throws InterruptedException {
    put(element);
    return true;
  }

  @Override
  public void put(T element) throws InterruptedException {
    Retries.throwIfInterrupted();
    add(element);
  }

  @Override
  public T take() throws InterruptedException {
    return queue.take();
  }

  @Override
  public @Nullable T poll(long timeout, TimeUnit unit) throws InterruptedException {
    return queue.poll(Duration.ofNanos(unit.toNanos(timeout)));
  }

  @Override
  public @Nullable T poll() {
    AtomicReference<@Nullable T> head = new AtomicReference<>();
    Uninterruptibly.await(() -> {
      head.set(queue.poll(Duration.ZERO));
      return true;
    });
    return head.get();
  }

  @Override
  public @Nullable T peek() {
    moveDue();
    KeyValue first = available.first();
    return first == null ? null : KeyHandle.decode(codec, first);
  }

  @Override
  public int size() {
    moveDue();
    TxnResponse counts =
        available.read(
            RangeRequest.prefix(consumer.keys().ready()).counting(),
            RangeRequest.prefix(consumer.keys().taken()).counting());
    long size = RecipeContext.range(counts, 0).count() - RecipeContext.range(counts, 1).count();
    return Math.clamp(size, 0, Integer.MAX_VALUE);
  }

  @Override
  public int remainingCapacity() {
    return Integer.MAX_VALUE;
  }

  @Override
  public int drainTo(Collection<? super T> target) {
    return drainTo(target, Integer.MAX_VALUE);
  }

  @Override
  public int drainTo(Collection<? super T> target, int maxElements) {
    Objects.requireNonNull(target, "target");
    if (target instanceof BlockingQueueView<?> view && view.consumer.equals(consumer)) {
      throw new IllegalArgumentException("cannot drain a queue to itself");
    }
    // Without this limit, fast producers could keep the call from returning.
    int limit = Math.min(maxElements, size());
    int drained = 0;
    for (T element; drained < limit && (element = poll()) != null; drained++) {
      target.add(element);
    }
    return drained;
  }

  @Override
  public boolean contains(@Nullable Object element) {
    return element != null && stream().anyMatch(each -> KeyHandle.matches(codec, element, each));
  }

  @Override
  public boolean remove(@Nullable Object element) {
    if (element == null) {
      return false;
    }
    for (Iterator<KeyValue> pairs = iterator(present(), pair -> pair); pairs.hasNext(); ) {
      KeyValue pair = pairs.next();
      if (KeyHandle.matches(codec, element, KeyHandle.decode(codec, pair))
          && available.delete(pair)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void clear() {
    // Unlike the inherited method, this also removes elements that cannot be decoded.
    iterator(present().withoutValues(), pair -> pair).forEachRemaining(available::delete);
  }

  @Override
  public Iterator<T> iterator() {
    return iterator(present(), pair -> KeyHandle.decode(codec, pair));
  }

  private <E> Iterator<E> iterator(RangeRequest range, Function<KeyValue, E> element) {
    return new RangeIterator<>(range, available::page, element, available::delete);
  }

  /** Returns the range up to the current last element, so that producers cannot prolong a scan. */
  private RangeRequest present() {
    moveDue();
    Bytes prefix = consumer.keys().ready();
    RangeRequest tail = new PutSequentialRequest(prefix, Bytes.EMPTY).neighbor();
    KeyValue last = KeyHandle.first(requests.range(tail).awaitUninterruptibly());
    return RangeRequest.range(prefix, KeyLayout.after(last == null ? prefix : last.key()));
  }

  @Override
  public Spliterator<T> spliterator() {
    return Spliterators.spliterator(
        this, Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.CONCURRENT);
  }

  /** Adds the elements whose delay has ended, so that this view agrees with {@link #poll}. */
  private void moveDue() {
    Uninterruptibly.await(() -> {
      consumer.delayed().moveAll();
      return true;
    });
  }
}
