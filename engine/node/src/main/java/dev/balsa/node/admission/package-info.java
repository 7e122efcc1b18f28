/**
 * Decides which peers may connect, for the transport and the simulator alike, without a socket,
 * clock, file or thread. The rules are in docs/server/identity.md and docs/server/repair.md.
 */
@NullMarked
package dev.balsa.node.admission;

import org.jspecify.annotations.NullMarked;
