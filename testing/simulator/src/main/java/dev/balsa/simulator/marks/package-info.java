/** The rare events that runs count, to show that the seeds reach them. */
@NullMarked
package dev.balsa.simulator.marks;

import org.jspecify.annotations.NullMarked;
