package dev.balsa.recipes;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Distributes elements to consumers across a cluster, first in, first out. Its length is limited
 * only by the quota of the store. Null elements are not permitted.
 *
 * {@snippet :
 * DistributedQueue<String> orders = balsa.queue("orders", String.class);
 * orders.put("4711");
 * try (Delivery<String> order = orders.receive()) {
 *   System.out.println("shipping " + order.value());
 *   order.done(); // without this call, the order is delivered again later
 * }
 * }
 *
 * <p>Queues are thread-safe and follow the {@linkplain DistributedLock##waiting rules for waiting}.
 * The waiting consumers of one member or client are served in order; different instances compete.
 * Methods throw {@link dev.balsa.exception.RequestFailedException} if a request fails.
 *
 * <p><b>Cost.</b> Adding or taking an element is a single write, however many elements are
 * available or delayed. A consumer has to skip the elements that are being delivered. When delayed
 * elements are due, consumers move them to the tail, up to 50 in one write. On etcd, that move
 * takes time in proportion to the number of available elements, and so does a {@code put} without a
 * delay in a transaction.
 *
 * <p><b>A full store.</b> Consumers can usually drain a store that has reached its quota:
 *
 * <ul>
 *   <li>{@link #take} works for the available elements, and frees space.
 *   <li>{@link #receive()} has to write a key, and may exceed the quota by 1/64 to do so. It is
 *       rejected if the instance has no lease yet.
 *   <li>No delay can be recorded, so an element that has failed is delivered again at once.
 *   <li>Delayed elements cannot be moved when they are due. A waiting consumer is either rejected
 *       with the reason {@code NO_SPACE}, or retries the move every second. On etcd, it always
 *       retries. Meanwhile, {@link #asBlockingQueue} shows and drains only the other elements.
 * </ul>
 *
 * <p>Applications must not implement this interface; a release may add methods.
 *
 * @param <T> the type of the elements
 */
public interface DistributedQueue<T> {
  /**
   * Adds an element at the tail.
   *
   * @param element the element
   */
  void put(T element);

  /**
   * Adds an element that joins the tail after a delay. No process has to run meanwhile, and the
   * number of delayed elements does not affect the cost of consuming others. Elements that are due
   * within a few seconds of each other may join in either order. Time without a leader does not
   * count, and on etcd, the delay starts again whenever the cluster elects a leader.
   *
   * <p>A consumer that is already waiting times a delay below one second itself, whatever happens
   * to the leader, and normally gets the element within 20 ms of its time. Any other consumer gets
   * the element as late as with a longer delay.
   *
   * <p>The call also succeeds if the delay elapses before its write is applied.
   *
   * @param element the element
   * @param delay the minimum delay, which is normally exceeded by up to 2 seconds plus 1%; zero or
   *     less means none
   * @throws IllegalArgumentException if the delay is longer than 100 years
   */
  void put(T element, Duration delay);

  /**
   * Removes the first available element, waiting as long as necessary. Delivery is at most once:
   * the element may be gone if this process dies or gets an {@link
   * dev.balsa.exception.UnknownOutcomeException}. An interrupt never loses an element.
   *
   * <p>A call that competes with others reads and decodes up to 32 elements, of 64 KiB in all, and
   * removes the first that is left. If that is not enough, and usually on etcd, it hides an
   * element, decodes it, and removes it with a second write. If the consumer fails between these
   * writes, the element returns to its old position.
   *
   * @return the element
   * @throws dev.balsa.exception.CodecException if the element cannot be decoded; it stays in the
   *     queue, and is delayed like a {@linkplain Delivery#close failed delivery}, so the next call
   *     gets a later one
   * @throws InterruptedException if the thread is interrupted on entry or while waiting
   */
  T take() throws InterruptedException;

  /**
   * Removes the first available element like {@link #take}, waiting up to a timeout.
   *
   * @param timeout the maximum time to wait for an element
   * @return the element, or null if the timeout elapses
   * @throws InterruptedException if the thread is interrupted on entry or while waiting
   */
  @Nullable T poll(Duration timeout) throws InterruptedException;

  /**
   * Holds the first available element, waiting as long as necessary. Delivery is at least once: the
   * element stays in the queue until a consumer calls {@link Delivery#done}.
   *
   * @return the delivery, which must be closed
   * @throws InterruptedException if the thread is interrupted on entry or while waiting
   */
  Delivery<T> receive() throws InterruptedException;

  /**
   * Holds the first available element like {@link #receive()}, waiting up to a timeout.
   *
   * @param timeout the maximum time to wait for an element
   * @return the delivery, which must be closed, or null if the timeout elapses
   * @throws InterruptedException if the thread is interrupted on entry or while waiting
   */
  @Nullable Delivery<T> receive(Duration timeout) throws InterruptedException;

  /** {@return the number of elements, including those that are being delivered or are delayed} */
  long size();

  /**
   * Deletes all elements atomically, after which the queue stores nothing. Open deliveries are
   * lost. Waiting consumers keep waiting for new elements.
   */
  void clear();

  /**
   * Returns an unbounded view of the available elements, which excludes those that are being
   * delivered or are delayed. Its removals are at most once, like {@link #take}. Its iterators are
   * weakly consistent and read in pages, and its bulk operations are not atomic.
   *
   * <p>Making a delayed element available takes a write. A user who may only read the queue sees
   * such an element once a user who may write has polled the queue or read its view.
   *
   * @return the view
   */
  BlockingQueue<T> asBlockingQueue();

  /**
   * Returns this queue as part of a transaction.
   *
   * @param transaction the running transaction
   * @return a queue whose methods other than {@code put} and {@link #size} throw {@link
   *     IllegalStateException}
   */
  DistributedQueue<T> within(Transaction transaction);
}
