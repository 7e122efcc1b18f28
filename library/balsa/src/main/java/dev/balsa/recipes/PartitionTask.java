package dev.balsa.recipes;

/**
 * The work on one partition of a {@link PartitionGroup}. Balsa runs it on a virtual thread for each
 * partition that an instance owns, so it must be thread-safe. An instance never runs it twice at
 * once for the same partition.
 *
 * <p>Applications may implement this interface.
 */
@FunctionalInterface
public interface PartitionTask {
  /**
   * Works on a partition until the thread is interrupted, and then cleans up. Balsa interrupts it
   * once, when the partition must move or is lost. In a planned move, the hold stays valid until
   * this method returns, and the next owner starts after that. If the hold is lost, another
   * instance may already own the partition. After an earlier return, the instance keeps the
   * partition until it must move, and the hold then ends without notice.
   *
   * @param partition the number of the partition
   * @param hold fences the work, and need not be closed; closing it interrupts the task, and the
   *     partition is then assigned again with a new hold
   * @throws Exception to be {@linkplain PartitionGroup#join(String, PartitionTask) run again}; an
   *     exception after Balsa's interrupt is not a failure
   */
  void run(int partition, Hold hold) throws Exception;
}
