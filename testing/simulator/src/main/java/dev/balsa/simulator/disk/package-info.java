/** Disks, clocks and chance, all drawn from the seed. */
@NullMarked
package dev.balsa.simulator.disk;

import org.jspecify.annotations.NullMarked;
