/**
 * The log on disk: append-only segments of checksummed records, snapshot files, and the recovery
 * that decides after a crash which data is valid. All file access goes through one interface,
 * {@link dev.balsa.log.Disk}, so that a simulated disk can lose and tear writes.
 */
@NullMarked
package dev.balsa.log;

import org.jspecify.annotations.NullMarked;
