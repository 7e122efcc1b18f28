/**
 * Peer admission, shared by the transport and the simulator. It uses no sockets, clocks, files or
 * threads. The rules are described in docs/server/identity.md and docs/server/rejoin.md.
 */
@NullMarked
package dev.balsa.node.admission;

import org.jspecify.annotations.NullMarked;
