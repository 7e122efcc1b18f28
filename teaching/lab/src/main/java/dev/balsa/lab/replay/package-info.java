/**
 * Replays a recorded lab run through the current build of the core, and finds the first
 * inconsistency.
 */
@NullMarked
package dev.balsa.lab.replay;

import org.jspecify.annotations.NullMarked;
