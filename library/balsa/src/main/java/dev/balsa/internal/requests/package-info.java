/**
 * Turns the calls of the data structures into requests, and keeps the writes of each key in order.
 *
 * <p>A backend applies each request at most once, and in the order in which it was given them. That
 * is enough for a call that is one request. This package is hard because many calls are not: {@code
 * replace} must read first, and a put with a time to live needs a lease.
 *
 * <h2>One description, three ways to run it</h2>
 *
 * <p>{@link KeyHandle} describes each call once, as {@link Steps}: requests, and the functions
 * between them. A {@link PendingResult} is a single request that has not been sent. {@link
 * Steps#await} runs the steps on the calling thread. {@link Steps#start} runs them without a
 * thread, and continues on an executor after each response. In a transaction, the same steps go to
 * {@link TransactionRequests} instead of {@link Requests}, and their writes are buffered until the
 * commit.
 *
 * <h2>The order of a key's writes</h2>
 *
 * <p>{@link WriteOrder} has a <em>line</em> for each key with unfinished asynchronous writes. A
 * write in a line goes through these states, and each change of state is checked:
 *
 * <dl>
 *   <dt>waiting
 *   <dd>An earlier write of the key has not made way yet.
 *   <dt>started
 *   <dd>Its steps are running, but have written nothing. They may be reading, or getting a lease.
 *   <dt>sent
 *   <dd>A write request has gone to the backend, so the write may take effect.
 *   <dt>finished
 *   <dd>It has left the line.
 * </dl>
 *
 * <p>A write that is waiting or started is rejected if its future is canceled or the request
 * timeout passes. It then has no effect, and the application can retry it safely. A write that has
 * been sent is never undone.
 *
 * <p>The {@linkplain KeyWrite.Kind kind} of a write decides when it makes way for the next:
 *
 * <dl>
 *   <dt>{@code PLAIN}
 *   <dd>It makes way when it is sent, because the backend keeps the order from then on. If nothing
 *       is ahead of it, the caller's thread sends it. Such writes also keep their order across
 *       keys.
 *   <dt>{@code EXPIRING}
 *   <dd>It must be sent again if its lease has ended, so it makes way when it is finished. It makes
 *       way earlier if the previous write has shown that the lease is alive. It is then never sent
 *       again after a later write has started, but rejected.
 *   <dt>{@code UPDATE}
 *   <dd>It starts when all earlier writes are finished, because its read must see them. It makes
 *       way when it is finished, because a conflict makes it write again.
 * </dl>
 *
 * <p>A blocking write waits for the writes that it could overtake, but takes no place in the line.
 * Its thread cannot make a later call, so there is nothing to order behind it.
 *
 * <h2>Conflicts, leases and copies</h2>
 *
 * <p>The line orders calls, whereas {@link ContentionBackoff} keeps them from defeating each other.
 * The conditional updates of one key take turns within an instance, and an instance that keeps
 * winning pauses for the others. {@link ExpiryLeases} lets many keys share one lease, so a time to
 * live rarely costs a second write. {@link RangeCopy} is a client's near cache, which is as fresh
 * as its last linearizable read. Each of these classes explains its own protocol.
 */
@NullMarked
package dev.balsa.internal.requests;

import org.jspecify.annotations.NullMarked;
