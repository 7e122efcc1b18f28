/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.log.journal;

import org.jspecify.annotations.NullMarked;
