/**
 * The entry points of the library. Use {@link dev.balsa.Balsa} to start a member or connect as a
 * client, and to obtain replicated maps, queues, locks and state machines.
 */
@NullMarked
package dev.balsa;

import org.jspecify.annotations.NullMarked;
