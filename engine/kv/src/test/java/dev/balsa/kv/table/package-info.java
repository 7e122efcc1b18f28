/** Tests of tables, and state files in memory. */
@NullMarked
package dev.balsa.kv.table;

import org.jspecify.annotations.NullMarked;
