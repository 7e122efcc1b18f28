/** The data directory of a member, and its identity. */
@NullMarked
package dev.balsa.log.directory;

import org.jspecify.annotations.NullMarked;
