/** Tests of file system access. */
@NullMarked
package dev.balsa.log.disk;

import org.jspecify.annotations.NullMarked;
