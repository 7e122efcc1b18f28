/** Planted bugs that the simulator must detect. */
@NullMarked
package dev.balsa.simulator.mutants;

import org.jspecify.annotations.NullMarked;
