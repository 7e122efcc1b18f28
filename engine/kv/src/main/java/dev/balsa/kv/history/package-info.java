/** The changes that a store retains, in memory and in change tables. */
@NullMarked
package dev.balsa.kv.history;

import org.jspecify.annotations.NullMarked;
