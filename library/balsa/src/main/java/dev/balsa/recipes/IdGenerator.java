package dev.balsa.recipes;

/**
 * Gives numbers that are unique in the cluster for ever, from 1, and that rise on each member. It
 * lives under the key that is its name. Safe for use by many threads.
 *
 * <p>A member fetches {@value #BLOCK} numbers at once, so most calls send no request. Numbers that
 * a member has not used when it ends are never used.
 */
public interface IdGenerator {
  /** The next number; errors as in {@link DistributedValue}. */
  long next();
}
