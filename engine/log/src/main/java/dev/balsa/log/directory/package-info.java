/** A member's data directory and identity. */
@NullMarked
package dev.balsa.log.directory;

import org.jspecify.annotations.NullMarked;
