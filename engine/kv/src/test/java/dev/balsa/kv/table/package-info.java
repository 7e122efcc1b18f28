/** Tests of the persistent trees. */
@NullMarked
package dev.balsa.kv.table;

import org.jspecify.annotations.NullMarked;
