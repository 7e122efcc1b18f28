/** The current keys of a store: recent writes in memory, over a log-structured merge tree. */
@NullMarked
package dev.balsa.kv.keys;

import org.jspecify.annotations.NullMarked;
