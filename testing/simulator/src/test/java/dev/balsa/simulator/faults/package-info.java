/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.simulator.faults;

import org.jspecify.annotations.NullMarked;
