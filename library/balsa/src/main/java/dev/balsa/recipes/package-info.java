/**
 * Locks, semaphores, elections, latches, barriers and queues. {@link dev.balsa.Balsa} makes them,
 * and {@link dev.balsa.recipes.Hold} is the contract that they share.
 */
@NullMarked
package dev.balsa.recipes;

import org.jspecify.annotations.NullMarked;
