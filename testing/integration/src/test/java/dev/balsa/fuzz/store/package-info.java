/** Fuzz targets for the commands and snapshots of a member's state machine. */
@NullMarked
package dev.balsa.fuzz.store;

import org.jspecify.annotations.NullMarked;
