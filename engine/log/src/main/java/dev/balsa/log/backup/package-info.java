/** Backup of a data directory, and creation of new clusters from existing data. */
@NullMarked
package dev.balsa.log.backup;

import org.jspecify.annotations.NullMarked;
