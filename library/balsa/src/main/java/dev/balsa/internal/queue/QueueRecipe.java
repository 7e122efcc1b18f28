package dev.balsa.internal.queue;

import dev.balsa.codec.Codec;
import dev.balsa.internal.locks.QueueConsumer;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** A queue whose elements are those of a deque. */
public final class QueueRecipe<T> implements DistributedQueue<T> {
  private final DistributedDeque<T> elements;
  private final Codec<T> codec;

  /** Null within a transaction. */
  private final @Nullable QueueConsumer consumer;

  public QueueRecipe(
      DistributedDeque<T> elements, Codec<T> codec, @Nullable QueueConsumer consumer) {
    this.elements = elements;
    this.codec = codec;
    this.consumer = consumer;
  }

  @Override
  public void put(T element) {
    elements.add(Objects.requireNonNull(element, "element"));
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
  public @Nullable T poll(Duration timeout) throws InterruptedException {
    return take(consumer().context().deadline(timeout));
  }

  @Override
  public Delivery<T> receive() throws InterruptedException {
    return Objects.requireNonNull(consumer().receive(codec, consumer().context().noDeadline()));
  }

  @Override
  public @Nullable Delivery<T> receive(Duration timeout) throws InterruptedException {
    return consumer().receive(codec, consumer().context().deadline(timeout));
  }

  @Override
  public long size() {
    return elements.size();
  }

  @Override
  public void clear() {
    List<RequestOp> deletions =
        List.of(
            DeleteRangeRequest.prefix(consumer().prefix()),
            DeleteRangeRequest.prefix(consumer().takenPrefix()));
    consumer()
        .context()
        .requests()
        .write(new TxnRequest(List.of(), deletions, List.of()), TxnResponse.class)
        .await();
  }

  @Override
  public BlockingQueue<T> asBlockingQueue() {
    return new BlockingQueueView<>(this, consumer(), codec);
  }

  @Override
  public DistributedQueue<T> within(Transaction transaction) {
    return new QueueRecipe<>(elements.within(transaction), codec, null);
  }

  private QueueConsumer consumer() {
    if (consumer == null) {
      throw new IllegalStateException(
          "cannot wait within a transaction, where a queue supports only put and size: receive "
              + "the element first, then call done(delivery) in the transaction");
    }
    return consumer;
  }

  @Override
  public String toString() {
    return "queue backed by " + elements;
  }
}
