/**
 * A small world around the shipped core that runs the same in the JVM and in a browser.
 *
 * <p>{@link dev.balsa.playground.World} has a network, time, and slow disks that lose unsynced
 * writes; {@link dev.balsa.playground.Plan} holds the decisions of its seed, {@link
 * dev.balsa.playground.Happening} is an event, and {@link dev.balsa.playground.Digests} prove that
 * two machines saw the same events. All classes only use features that the translator to JavaScript
 * supports.
 */
@NullMarked
package dev.balsa.playground;

import org.jspecify.annotations.NullMarked;
