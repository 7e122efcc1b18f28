/** Tests of the history and its tables. */
@NullMarked
package dev.balsa.kv.history;

import org.jspecify.annotations.NullMarked;
