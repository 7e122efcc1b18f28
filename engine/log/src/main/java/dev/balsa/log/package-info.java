/**
 * The on-disk log: append-only segments of checksummed records, snapshot files, and crash recovery.
 * All file access goes through {@link dev.balsa.log.Disk}, so that a simulated disk can lose and
 * tear writes.
 */
@NullMarked
package dev.balsa.log;

import org.jspecify.annotations.NullMarked;
