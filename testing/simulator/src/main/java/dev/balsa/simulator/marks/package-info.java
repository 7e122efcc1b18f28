/** Rare events, which are counted to show that the seeds cover them. */
@NullMarked
package dev.balsa.simulator.marks;

import org.jspecify.annotations.NullMarked;
