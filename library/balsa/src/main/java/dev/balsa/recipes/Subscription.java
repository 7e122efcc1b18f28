package dev.balsa.recipes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The registration of a listener, an action or an observer. It lasts until it is closed, or until
 * the source of its events ends: the hold, the election or the {@code Balsa} instance. You need to
 * close it only to remove the listener earlier. Instances are thread-safe.
 *
 * {@snippet :
 * Subscription changes = balsa.map("prices", Long.class).listen(System.out::println);
 * changes.close(); // prints no further changes
 * }
 *
 * <p>All callbacks follow the rules below. {@code docs/library/recipes/README.md#callbacks}
 * summarizes them.
 *
 * <p><b>A callback ends with its source.</b> After the application has closed a subscription, a
 * hold, a registration, an election or an instance, none of its callbacks starts, even if the event
 * came first. {@code unlock}, {@code done}, {@code redeliverAfter} and {@link Transaction#done}
 * count as closing the hold, also if they throw. Closing waits up to a second for running
 * callbacks, and up to two seconds for an {@code onLeader} or a partition's task. It does not wait
 * for the callback that called it. Closing an instance first runs the {@code onLost} actions of the
 * holds that remain.
 *
 * <p>Two calls can still come after the close, because each completes an earlier call:
 *
 * <ul>
 *   <li>If a callback of a term outlasts the close or calls it, {@code onFollower} or {@code
 *       onRaftFollower} is still called afterward.
 *   <li>An observer that has seen a request begin is still told of its end.
 * </ul>
 *
 * <p><b>An exception in a callback never ends an election, a registration or a subscription that
 * could continue.</b> Each method that registers a callback says what happens next. A callback that
 * is repeated until it succeeds is called again after the next change of the state, or after a
 * pause that grows from 0.1 to 10 seconds. The exception is logged, unless it only reports that
 * closing has interrupted the callback or rejected its call. The {@code InterruptedException} that
 * ends an {@code onLeader} is not logged either.
 *
 * <p><b>Callbacks cannot starve Balsa.</b> Every callback except an observer may block. Renewals,
 * campaigns, reloads and retries run on platform threads that never run the application's code.
 * Listeners, the callbacks of futures and the steps of asynchronous writes have separate threads,
 * so none waits behind another. While more than 256 listeners, 256 callbacks of futures or 4 steps
 * block, further ones of that kind may run on virtual threads. An idle listener, candidate or
 * leader has no thread, so successive calls may come on different threads.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface Subscription extends AutoCloseable {
  /**
   * Returns a future that completes when the listener can no longer be called. It completes
   * normally if this subscription or its source is closed, or its {@code Balsa} instance stops. It
   * fails with the cause if the cluster ends the subscription, for example after the client has
   * lost its permission to read a map or an election, or if an {@code onLost} action throws.
   * Dependent actions may block.
   *
   * @return a future that callers share, like that of {@link dev.balsa.Balsa#terminated}
   */
  CompletableFuture<@Nullable Void> terminated();

  /**
   * Waits until the listener has returned normally from a call. For {@code follow}, it has then
   * processed its first state.
   *
   * @param timeout the maximum time to wait
   * @return true if it has, and false if the timeout elapses or this subscription is closed first
   * @throws dev.balsa.exception.RequestFailedException if the cluster has ended the subscription
   *     first, for example for a missing permission
   * @throws InterruptedException if the thread is interrupted while waiting
   */
  boolean awaitFirstCall(Duration timeout) throws InterruptedException;

  /**
   * Removes the listener, so that no further call starts. Waits up to a second for a call in
   * progress, unless that is the caller. Idempotent.
   */
  @Override
  void close();
}
