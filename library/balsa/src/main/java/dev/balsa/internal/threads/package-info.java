/**
 * Decides on which thread the library and the application's code run, and how both come to an end.
 *
 * <p>The package serves one rule: <b>the application's code delays nothing but itself.</b> A
 * listener may block for a minute, or wait for the response to another call. Meanwhile, the member
 * must keep applying entries, the lease must be renewed, and other listeners must be called.
 *
 * <h2>Threads</h2>
 *
 * <p>A response arrives on a thread of the member, or on a client's event loop. Such a thread only
 * hands the response on, to the waiting caller or to one of these executors:
 *
 * <dl>
 *   <dt>{@link ApplicationThreads#steps steps}
 *   <dd>continue an asynchronous write between its requests. They run codecs, but no callback.
 *   <dt>{@link ApplicationThreads#completions completions}
 *   <dd>complete the application's futures, and so run the stages that are chained to them.
 *   <dt>{@link ApplicationThreads#listeners listeners}
 *   <dd>call listeners. Each listener is a {@link SerialTask}, so its calls never overlap.
 *   <dt>{@link ApplicationThreads#callbacks callbacks}
 *   <dd>run code that may own a lock or be interrupted, namely an {@code onLost} action or an
 *       {@link AsyncCall}. Each task gets a new thread.
 *   <dt>{@link ApplicationThreads#virtualThreads virtualThreads}
 *   <dd>run the tasks of partitions, of which an instance may have thousands.
 *   <dt>{@link Workers}
 *   <dd>do an instance's own background work. They never run or wait for the application's code.
 * </dl>
 *
 * <p>{@link LeaderCallbacks} uses none of these executors. The next leader waits for {@code
 * onLeader} and {@code onFollower}, so they get a platform thread that the application cannot
 * starve.
 *
 * <p>Balsa cannot know whether a task is about to block, and does not try to find out. Before a
 * {@link CompletionExecutor} runs a task, it starts another worker for the tasks behind it. The
 * first three executors are separate, because a task still waits until all earlier ones of its
 * queue have started. A call that only waits for its response is in no queue and has no thread.
 *
 * <p>Two kinds of application code cannot be moved to an executor, so they are marked, and a
 * forbidden call in them throws. {@link NonBlocking} marks code on a member's thread, such as a
 * state machine, in which a blocking call would deadlock. {@link RetriedCode} marks code that runs
 * again after a conflict, in which a call would be repeated.
 *
 * <p>Every thread, wait and reading of a clock comes from {@link ApplicationThreads}. The test kit
 * replaces that interface, and can therefore run the whole library from a seed.
 *
 * <h2>The end of a callback</h2>
 *
 * <p>A {@link Callback} has the only reference to its listener, and goes through three states:
 *
 * <dl>
 *   <dt>active
 *   <dd>Calls may start.
 *   <dt>ended
 *   <dd>The application has closed the subscription, or the source of the events has ended. No call
 *       starts, but one may still be running.
 *   <dt>finished
 *   <dd>The last call has returned. {@code close} waits a bounded time for this state, unless the
 *       listener itself has called it.
 * </dl>
 *
 * <h2>The end of an instance</h2>
 *
 * <p>An instance goes through the {@linkplain InstanceState.Phase phases} {@code OPEN}, {@code
 * CLOSING}, {@code DRAINING}, {@code STOPPED} and {@code FLUSHING}. It is {@code FAILED} if its
 * backend stops before {@code close} is called. The order lets the application's code clean up:
 * that code is told to stop while its holds are still valid and its requests are still served.
 * Every wait has a {@link Deadline}, so code that never returns cannot keep an instance open.
 * {@link CloseScope} recognizes the exceptions that only result from closing, and those are not
 * logged. The waits and their bounds are in docs/design/library.md#shutdown.
 */
@NullMarked
package dev.balsa.internal.threads;

import org.jspecify.annotations.NullMarked;
