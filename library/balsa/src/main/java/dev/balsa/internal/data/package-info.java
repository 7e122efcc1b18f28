/** Values, maps, sets, counters and transactions. */
@NullMarked
package dev.balsa.internal.data;

import org.jspecify.annotations.NullMarked;
