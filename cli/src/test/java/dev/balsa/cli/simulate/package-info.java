/** Tests of the simulation and checking commands. */
@NullMarked
package dev.balsa.cli.simulate;

import org.jspecify.annotations.NullMarked;
