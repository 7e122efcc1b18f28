/** Commands, answers and snapshots as bytes. */
@NullMarked
package dev.balsa.kv.codec;

import org.jspecify.annotations.NullMarked;
