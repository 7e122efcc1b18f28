/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.log.disk;

import org.jspecify.annotations.NullMarked;
