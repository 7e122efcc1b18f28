/** The immutable files that belong to a snapshot. */
@NullMarked
package dev.balsa.log.files;

import org.jspecify.annotations.NullMarked;
