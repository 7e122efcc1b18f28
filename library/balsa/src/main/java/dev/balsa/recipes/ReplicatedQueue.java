package dev.balsa.recipes;

import dev.balsa.Balsa;
import dev.balsa.Codec;
import dev.balsa.Replicated;
import dev.balsa.ReplicatedList;
import dev.balsa.Transaction;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.member.Deadline;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.recipes.holds.QueueConsumer;
import dev.balsa.requests.KeyHandle;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A queue that all members share: first in, first out. It has the keys of the {@link
 * ReplicatedList} of its name, so its length is limited only by the quota of the store. Errors and
 * threads are as in {@link Replicated}; time limits are as in {@link DistributedLock}.
 *
 * @param <T> the type of the elements
 */
public final class ReplicatedQueue<T> {
  private final ReplicatedList<T> elements;
  private final Codec<T> codec;
  private final @Nullable QueueConsumer consumer;

  /** Programs call {@link Balsa#queue}. */
  public ReplicatedQueue(
      ReplicatedList<T> elements, Codec<T> codec, @Nullable QueueConsumer consumer) {
    this.elements = elements;
    this.codec = codec;
    this.consumer = consumer;
  }

  /** Adds an element at the end. */
  public void put(T element) {
    elements.add(element);
  }

  /**
   * Waits for the first free element and removes it. At most once: the element is gone if this
   * program dies with it, cannot decode it, or gets {@link Unknown}. An interrupt loses none.
   */
  public T take() throws InterruptedException {
    return Objects.requireNonNull(take(consumer().context().noDeadline()));
  }

  private @Nullable T take(Deadline deadline) throws InterruptedException {
    KeyValue element = consumer().take(deadline);
    return element == null ? null : KeyHandle.decode(codec, element);
  }

  /** As {@link #take()}; null if no element comes in time. Zero does not wait for one. */
  public @Nullable T poll(Duration atMost) throws InterruptedException {
    return take(consumer().context().deadline(atMost));
  }

  /**
   * Waits for the first free element and holds it. At least once: the element stays in the queue
   * until a program says that it is {@linkplain Delivery#done done}.
   *
   * @return null if no element comes in time
   */
  public @Nullable Delivery<T> receive(Duration atMost) throws InterruptedException {
    return consumer().receive(codec, consumer().context().deadline(atMost));
  }

  /** The number of elements, with those that are handed out and not done. */
  public long size() {
    return elements.size();
  }

  /** This queue within a transaction. Its methods that wait throw {@link IllegalStateException}. */
  public ReplicatedQueue<T> in(Transaction transaction) {
    return new ReplicatedQueue<>(elements.in(transaction), codec, null);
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
