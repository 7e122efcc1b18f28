/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.log.snapshots;

import org.jspecify.annotations.NullMarked;
