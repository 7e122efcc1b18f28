/** Backups of a data directory, and the directories of new clusters that begin with data. */
@NullMarked
package dev.balsa.log.backup;

import org.jspecify.annotations.NullMarked;
