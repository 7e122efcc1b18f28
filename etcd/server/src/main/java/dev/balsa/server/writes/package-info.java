/** Decides when, and in which order, the writes of clients enter the log. */
@NullMarked
package dev.balsa.server.writes;

import org.jspecify.annotations.NullMarked;
