/** Planted bugs that the simulator has to find. */
@NullMarked
package dev.balsa.simulator.mutants;

import org.jspecify.annotations.NullMarked;
