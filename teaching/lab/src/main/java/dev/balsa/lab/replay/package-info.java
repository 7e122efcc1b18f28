/**
 * Runs a recorded run of the lab once more, through the core that this program has, and finds the
 * first thing that does not fit.
 */
@NullMarked
package dev.balsa.lab.replay;

import org.jspecify.annotations.NullMarked;
