/** Tests of the store, covering model equivalence, encodings, limits and edge cases. */
@NullMarked
package dev.balsa.kv;

import org.jspecify.annotations.NullMarked;
