/** The immutable files that belong to a snapshot. */
@NullMarked
package dev.balsa.log.statefiles;

import org.jspecify.annotations.NullMarked;
