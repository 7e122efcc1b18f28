/** One simulated machine, its processes and their network. */
@NullMarked
package dev.balsa.simulator.machine;

import org.jspecify.annotations.NullMarked;
