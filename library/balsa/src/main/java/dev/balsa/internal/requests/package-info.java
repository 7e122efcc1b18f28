/** Routes the requests of data structures to the log, the local state, or a transaction. */
@NullMarked
package dev.balsa.internal.requests;

import org.jspecify.annotations.NullMarked;
