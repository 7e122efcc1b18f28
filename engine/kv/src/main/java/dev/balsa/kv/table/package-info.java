/** Immutable sorted files, in which a store keeps the data that does not fit in memory. */
@NullMarked
package dev.balsa.kv.table;

import org.jspecify.annotations.NullMarked;
