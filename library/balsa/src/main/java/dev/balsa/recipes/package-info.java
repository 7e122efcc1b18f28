/**
 * Locks, semaphores, elections, latches, barriers and queues. They are created by {@link
 * dev.balsa.Balsa} and share the contract of {@link dev.balsa.recipes.Hold}.
 */
@NullMarked
package dev.balsa.recipes;

import org.jspecify.annotations.NullMarked;
