/** Keeps a command out of the log if a member's state machine could not decode it. */
@NullMarked
package dev.balsa.internal.schema;

import org.jspecify.annotations.NullMarked;
