/** The server's methods on the simulator's members, with seeded faults (decision 0086). */
@NullMarked
package dev.balsa.server.simulated;

import org.jspecify.annotations.NullMarked;
