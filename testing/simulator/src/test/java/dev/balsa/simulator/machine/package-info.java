/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.simulator.machine;

import org.jspecify.annotations.NullMarked;
