/** How structures reach the store: by the log, from memory, or within a transaction. */
@NullMarked
package dev.balsa.requests;

import org.jspecify.annotations.NullMarked;
