/**
 * A small deterministic simulation of the core that runs identically in the JVM and in a browser.
 *
 * <p>{@link dev.balsa.playground.World} simulates the network, the clock and the disks according to
 * a {@link dev.balsa.playground.Plan}, and emits {@link dev.balsa.playground.WorldEvent}s. {@link
 * dev.balsa.playground.Digests} is used to verify that two platforms produce the same events. All
 * classes use only features that TeaVM can translate to JavaScript.
 *
 * <p>It has three to five cores. Unlike the simulator, it does not include the driver or the log.
 *
 * <ul>
 *   <li>{@code Plan}: the parameters that are drawn from a seed
 *   <li>{@code World}: runs the simulation step by step; the caller can inspect it and inject
 *       faults between steps
 *   <li>{@code Lockstep}: delivers messages and fires timers only on request, for Break Raft
 *   <li>{@code Machine}: one core with its clock and message queue
 *   <li>{@code DelayedDisk}: delays syncs, and loses unsynced writes on power failure
 *   <li>{@code Network}: delays, reorders, drops and duplicates messages
 *   <li>{@code Clients}, {@code Nemesis}: generate requests and faults
 *   <li>{@code SafetyChecker}: reports every step of a core to {@code SafetyProperties}, which the
 *       simulator and {@code lab code} also use
 *   <li>{@code Digest}: hashes all events, to compare runs
 * </ul>
 *
 * <p>{@code CrossPlatformDigestTest}, in the browser tier, runs 100 seeds on the JVM, compiles the
 * classes with TeaVM, runs the seeds again as JavaScript in Node.js and as WebAssembly in Chromium,
 * and compares the digests.
 *
 * <p>TeaVM lacks some JDK classes, and differs in hash codes, floating-point formatting and runtime
 * exceptions. The core and the playground therefore use only ordered collections, integers and
 * their own random number generator. PurityTest enforces this.
 */
@NullMarked
package dev.balsa.playground;

import org.jspecify.annotations.NullMarked;
