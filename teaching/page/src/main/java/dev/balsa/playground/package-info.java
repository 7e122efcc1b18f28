/**
 * A small deterministic simulation of the core that runs identically in the JVM and in a browser.
 *
 * <p>{@link dev.balsa.playground.World} simulates the network, the clock and the disks according to
 * a {@link dev.balsa.playground.Plan}, and emits {@link dev.balsa.playground.WorldEvent}s. {@link
 * dev.balsa.playground.Digests} is used to verify that two platforms produce the same events. All
 * classes use only features that TeaVM can translate to JavaScript.
 */
@NullMarked
package dev.balsa.playground;

import org.jspecify.annotations.NullMarked;
