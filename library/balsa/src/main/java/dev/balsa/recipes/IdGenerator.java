package dev.balsa.recipes;

/**
 * Generates positive IDs that are unique in the cluster.
 *
 * {@snippet :
 * IdGenerator orderIds = balsa.ids("orders");
 * long id = orderIds.next();
 * }
 *
 * <p>Each generator reserves 1,000 IDs at a time, so keep it: most calls then send no request. Its
 * IDs increase, and those that it does not use are skipped.
 *
 * <p>On a new cluster, IDs start at 1. After a restore that takes its revision from the clock, as
 * it does by default, they continue at 1,000 times the revision, so they do not repeat those that
 * were issued after the backup. Such IDs have at most 17 digits until 2089, and exceed
 * 2<sup>53</sup> from September 2031. A restore that keeps revisions small, or whose clock is
 * behind a revision that the former cluster had reached, can repeat IDs.
 *
 * <p>Instances are thread-safe. The {@linkplain dev.balsa.recipes package documentation} describes
 * consistency, null arguments and exceptions.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface IdGenerator {
  /**
   * Returns the next ID. This method may be called in the body of a transaction; an attempt that
   * does not commit leaves its IDs unused.
   *
   * @return the ID
   */
  long next();

  /**
   * Deletes the generator's state from the cluster. IDs then start at 1 again, unless the cluster
   * has been restored, so call this method only when no process uses the generator or its IDs.
   */
  void clear();
}
