/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.log.directory;

import org.jspecify.annotations.NullMarked;
