/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.log.segments;

import org.jspecify.annotations.NullMarked;
