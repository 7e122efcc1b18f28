package dev.balsa.internal.queue;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.data.TransactionAttempt;
import dev.balsa.internal.requests.ExpiryLeases;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** Stores the elements of a queue under numbered keys. */
public final class QueueRecipe<T> implements DistributedQueue<T> {
  private final StoreRequests requests;
  private final QueueConsumer consumer;
  private final Codec<T> codec;
  private final Takes<T> takes;

  public QueueRecipe(StoreRequests requests, QueueConsumer consumer, Codec<T> codec) {
    this.requests = requests;
    this.consumer = consumer;
    this.codec = Objects.requireNonNull(codec, "codec");
    this.takes = new Takes<>(consumer, codec);
  }

  @Override
  public void put(T element) {
    requests.writeBlind(new PutSequentialRequest(consumer.keys().ready(), encode(element))).await();
  }

  @Override
  public void put(T element, Duration delay) {
    if (!delay.isPositive()) {
      put(element);
      return;
    }
    Bytes value = encode(element);
    ExpiryLeases leases = requests.cluster().expiryLeases();
    leases
        .use(
            requests,
            delay,
            timer -> {
              ExpiryLeases.Timer lease = Failures.naming(consumer.keys().prefix(), timer::await);
              List<RequestOp> writes = consumer.delayed().addition(value, delay, lease, 0);
              return requests.writeBlind(new TxnRequest(List.of(), writes, List.of()));
            })
        .await();
  }

  private Bytes encode(T element) {
    return KeyHandle.encode(codec, Objects.requireNonNull(element, "element"));
  }

  @Override
  public T take() throws InterruptedException {
    return Objects.requireNonNull(takes.take(consumer().context().noDeadline()));
  }

  @Override
  public @Nullable T poll(Duration timeout) throws InterruptedException {
    return takes.take(consumer().context().deadline(timeout));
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
    return requests.range(consumer.keys().elements().counting()).await().count();
  }

  @Override
  public void clear() {
    requests.writeBlind(DeleteRangeRequest.prefix(consumer().keys().prefix())).await();
  }

  @Override
  public BlockingQueue<T> asBlockingQueue() {
    return new BlockingQueueView<>(this, consumer(), codec);
  }

  @Override
  public DistributedQueue<T> within(Transaction transaction) {
    return new QueueRecipe<>(TransactionAttempt.requests(transaction, requests), consumer, codec);
  }

  private QueueConsumer consumer() {
    if (!(requests instanceof Requests)) {
      throw new IllegalStateException(
          "cannot wait within a transaction, where a queue supports only put and size: receive "
              + "the element first, then call done(delivery) in the transaction");
    }
    return consumer;
  }

  @Override
  public String toString() {
    return "queue " + consumer.keys().prefix().utf8();
  }
}
