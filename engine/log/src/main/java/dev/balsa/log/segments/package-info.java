/** The files of the log: records in batches, batches in segments. */
@NullMarked
package dev.balsa.log.segments;

import org.jspecify.annotations.NullMarked;
