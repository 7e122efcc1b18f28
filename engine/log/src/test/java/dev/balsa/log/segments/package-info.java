/** Tests of log segments, recovery, and snapshots. */
@NullMarked
package dev.balsa.log.segments;

import org.jspecify.annotations.NullMarked;
