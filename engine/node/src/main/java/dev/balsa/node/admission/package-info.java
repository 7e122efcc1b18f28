/**
 * Decides which peers may connect, for the transport and the simulator alike, without a socket,
 * clock, file or thread. The rules are in docs/identity.md and docs/repair.md.
 */
@NullMarked
package dev.balsa.node.admission;

import org.jspecify.annotations.NullMarked;
