/**
 * The instance's lease and the keys attached to it, on which locks and the other recipes are built.
 *
 * <p>A <em>hold</em> is the right to something, such as a lock, a leadership or a queue's element.
 * In the store, it is a key with a lease, so it disappears if its process dies. The package serves
 * one rule: <b>an instance considers a hold lost before the cluster can grant it to another.</b>
 * The process can still be paused right after it has checked, so every hold has a fencing token.
 *
 * <h2>The lease</h2>
 *
 * <p>All holds of an instance share one lease, so the cost of renewals does not grow with their
 * number. {@link SharedLease} gets a lease when a recipe first needs one, and again after each
 * loss. A {@link GrantedLease} goes through these states, and never back:
 *
 * <dl>
 *   <dt>valid
 *   <dd>The last acknowledged {@link Renewal} covers the present. Its time counts from the moment
 *       at which it was <em>sent</em>. The cluster counts from a later moment, which gives the
 *       rule.
 *   <dt>lost
 *   <dd>No renewal covers the present, the cluster does not know the lease, the cluster has been
 *       restored, or the instance has stopped. All holds on the lease are lost. Every check of a
 *       hold reads the clock, so a process that wakes from a pause finds the loss at once.
 *   <dt>revoked
 *   <dd>The instance has ended the lost lease, so that others need not wait for it to expire. It
 *       first moves its registered entries to the next lease, so that nobody sees them disappear.
 *       An instance that is closing leaves a lost lease to expire.
 * </dl>
 *
 * <h2>A key</h2>
 *
 * <p>A {@link LeasedKey} goes through these states, whose order {@link KeyState} checks:
 *
 * <dl>
 *   <dt>creating
 *   <dd>{@link KeyCreation} has sent the put. If the outcome stays unknown, it deletes the key in
 *       the background, because a forgotten key on a renewed lease would block the others forever.
 *   <dt>waiting
 *   <dd>The key exists, but older keys of its {@link WaitQueue} leave no room for it. If the key is
 *       lost now, its {@link Acquisition} creates another, and the application does not notice.
 *   <dt>held
 *   <dd>The application has the hold. Closing the instance waits for it, but never releases it,
 *       because the application may still be working under it. Only a registration's hold ends
 *       without that wait.
 *   <dt>releasing
 *   <dd>A request that can admit the next holder is about to be sent. {@code isHeld} is already
 *       false, because that holder may start long before the response arrives.
 *   <dt>closed
 *   <dd>The application has released the key, or a waiter has given up. The deletion is conditional
 *       on the key's revision, so it can be repeated until it succeeds or the lease is lost.
 *   <dt>lost
 *   <dd>The lease is lost, somebody else has deleted the key, or the instance may no longer watch
 *       it. The {@code onLost} actions run. The application can still close the key.
 * </dl>
 *
 * <h2>Waiting</h2>
 *
 * <p>All waiters and holders of one recipe in an instance share a {@link KeyCache}. That is a copy
 * of the recipe's keys, which one read and one watch keep current. The copy may be stale. But if it
 * has a waiter's key, it also has every older key that still exists, and older keys can only
 * disappear or lose weight. A stale copy can therefore delay a waiter, but cannot admit it early.
 * If nobody waits, the watch starts late, because most holds end sooner.
 *
 * <p>{@link RecipeContext} has the copies, so two objects with the same name behave as one. {@link
 * ThreadHolds} adds the reentrancy that {@link java.util.concurrent.locks.Lock} promises. {@link
 * DeferredWaiters} lets a release create the key of the next waiter, which saves a write.
 */
@NullMarked
package dev.balsa.internal.holds;

import org.jspecify.annotations.NullMarked;
