/** Snapshot files and their chunks (§7). */
@NullMarked
package dev.balsa.log.snapshots;

import org.jspecify.annotations.NullMarked;
