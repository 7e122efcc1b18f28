/** Tests of the state files. */
@NullMarked
package dev.balsa.log.statefiles;

import org.jspecify.annotations.NullMarked;
