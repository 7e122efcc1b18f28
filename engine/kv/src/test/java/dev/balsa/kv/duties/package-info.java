/** Tests of log time ticks and automatic compaction. */
@NullMarked
package dev.balsa.kv.duties;

import org.jspecify.annotations.NullMarked;
