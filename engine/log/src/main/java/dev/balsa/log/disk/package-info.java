/** File system access and checksums. */
@NullMarked
package dev.balsa.log.disk;

import org.jspecify.annotations.NullMarked;
