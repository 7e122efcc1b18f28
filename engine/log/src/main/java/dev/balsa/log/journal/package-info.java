/** A common journal for the logs of many groups, so that they share syncs. */
@NullMarked
package dev.balsa.log.journal;

import org.jspecify.annotations.NullMarked;
