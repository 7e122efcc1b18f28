package dev.balsa.recipes;

import java.util.Map;
import java.util.Optional;

/**
 * Divides a fixed number of partitions among the instances that have joined a group. Their shares
 * differ by at most one. When an instance joins or leaves, only the partitions that it gains or
 * gives up move.
 *
 * {@snippet :
 * PartitionGroup accounts = balsa.partitions("accounts", 64);
 * PartitionMembership membership = accounts.join((partition, hold) -> {
 *   while (true) {
 *     balsa.sleep(Duration.ofSeconds(1)); // is interrupted when the partition must move
 *     balsa.runInTransaction(tx -> {
 *       tx.require(hold);
 *       balsa.counter("rounds-" + partition).within(tx).add(1);
 *     });
 *   }
 * });
 * boolean isOwn = membership.owned().containsKey(accounts.partitionOf("ann"));
 * }
 *
 * <p>Each partition comes with a {@link Hold}, which fences its owner's writes. No partition has
 * two valid holds, with the certainty of {@link Hold#isHeld}. The partitions of an instance that
 * has crashed move when its lease expires. If an outage of the cluster outlasts the lease, every
 * owner loses its holds, and afterward regains the same partitions with new ones.
 *
 * <p>Groups are thread-safe. A group without instances stores nothing, so it need not be deleted.
 * An instance needs one watch for a group, and a virtual thread for each running task.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface PartitionGroup {
  /** The maximum number of partitions in a group. */
  int SIZE_MAX = 16_384;

  /**
   * Returns the number of partitions, which are numbered from 0.
   *
   * @return the number that was given to {@link dev.balsa.Balsa#partitions}
   */
  int size();

  /**
   * Returns the partition of a key, without sending a request. It is the unsigned CRC-32 of the key
   * in UTF-8, modulo {@link #size}, in every release.
   *
   * @param key any text
   * @return a number from 0 to {@code size() - 1}
   */
  int partitionOf(String key);

  /**
   * Reads which instance owns a partition. The caller need not have joined. An owner whose process
   * has died is returned until its lease expires.
   *
   * @param partition a number from 0 to {@code size() - 1}
   * @return the value with which the owner has joined, or empty if the partition has no owner now
   * @throws IndexOutOfBoundsException if there is no such partition
   * @throws IllegalStateException if the group's instances have another number of partitions
   * @throws dev.balsa.exception.RequestFailedException if the request fails
   */
  Optional<String> owner(int partition);

  /**
   * Reads the owners of all partitions at one moment, in one request. See {@link #owner}.
   *
   * @return an unmodifiable map from each partition that has an owner, in order, to the value with
   *     which that owner has joined
   * @throws IllegalStateException if the group's instances have another number of partitions
   * @throws dev.balsa.exception.RequestFailedException if the request fails
   */
  Map<Integer, String> owners();

  /**
   * Like {@link #join(String, PartitionTask)}, with the address of this member or client as the
   * value.
   *
   * @param task the work on one partition
   * @return the membership, whose {@code close} leaves the group
   */
  PartitionMembership join(PartitionTask task);

  /**
   * Joins the group, and runs a task for each partition that the new instance gets. Each call adds
   * a separate instance to the group. This method does not wait for partitions. If the cluster does
   * not respond within the request timeout, or the thread is interrupted, it returns, and the
   * instance joins later. An instance that loses its lease joins again automatically.
   *
   * <p>If a task throws, the exception is logged, and the task runs again after a pause that
   * doubles from a second to a minute. If all tasks of the instance keep throwing, it leaves the
   * group, and joins again after a pause that doubles from four seconds to a minute. Each kind of
   * pause starts anew if a minute has passed since the last one.
   *
   * <p>Closing the member or client interrupts the tasks as {@link PartitionMembership#close} does,
   * but the holds then last only for the lease's time to live. If a task may need longer, close the
   * membership and wait until it has terminated first.
   *
   * @param value what {@link #owner} returns for this instance's partitions; 1 to 1,000 characters
   * @param task the work on one partition
   * @return the membership, whose {@code close} leaves the group; its {@code terminated} fails with
   *     one of the exceptions below if that occurs later
   * @throws IllegalArgumentException if the value is empty or too long
   * @throws IllegalStateException if the group's instances have another number of partitions
   * @throws dev.balsa.exception.RejectedException if the cluster rejects the instance, for example
   *     for a missing permission
   */
  PartitionMembership join(String value, PartitionTask task);
}
