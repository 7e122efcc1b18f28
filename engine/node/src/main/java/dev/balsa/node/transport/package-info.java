/** The order in which a transport sends messages, shared by the TCP transport and the simulator. */
@NullMarked
package dev.balsa.node.transport;

import org.jspecify.annotations.NullMarked;
