/** Tests of the state files. */
@NullMarked
package dev.balsa.log.files;

import org.jspecify.annotations.NullMarked;
