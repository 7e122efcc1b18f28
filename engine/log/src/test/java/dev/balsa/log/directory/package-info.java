/** Tests of the data directory. */
@NullMarked
package dev.balsa.log.directory;

import org.jspecify.annotations.NullMarked;
