package dev.balsa.internal.queue;

import dev.balsa.codec.Codec;
import dev.balsa.internal.locks.QueueConsumer;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Transaction;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Implements {@link DistributedQueue}. */
public final class QueueRecipe<T> implements DistributedQueue<T> {
  private final DistributedDeque<T> elements;
  private final Codec<T> codec;
  private final @Nullable QueueConsumer consumer;

  public QueueRecipe(
      DistributedDeque<T> elements, Codec<T> codec, @Nullable QueueConsumer consumer) {
    this.elements = elements;
    this.codec = codec;
    this.consumer = consumer;
  }

  @Override
  public void put(T element) {
    elements.add(element);
  }

  @Override
  public T take() throws InterruptedException {
    return Objects.requireNonNull(take(consumer().context().noDeadline()));
  }

  private @Nullable T take(Deadline deadline) throws InterruptedException {
    KeyValue element = consumer().take(deadline);
    return element == null ? null : KeyHandle.decode(codec, element);
  }

  @Override
  public @Nullable T poll(Duration atMost) throws InterruptedException {
    return take(consumer().context().deadline(atMost));
  }

  @Override
  public @Nullable Delivery<T> receive(Duration atMost) throws InterruptedException {
    return consumer().receive(codec, consumer().context().deadline(atMost));
  }

  @Override
  public long size() {
    return elements.size();
  }

  @Override
  public DistributedQueue<T> within(Transaction transaction) {
    return new QueueRecipe<>(elements.within(transaction), codec, null);
  }

  private QueueConsumer consumer() {
    if (consumer == null) {
      throw new IllegalStateException(
          "cannot wait within a transaction: receive the element first, then call "
              + "done(delivery) in the transaction");
    }
    return consumer;
  }
}
