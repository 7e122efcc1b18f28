/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.simulator.disk;

import org.jspecify.annotations.NullMarked;
