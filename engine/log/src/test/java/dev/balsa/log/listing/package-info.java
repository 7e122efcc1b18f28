/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.log.listing;

import org.jspecify.annotations.NullMarked;
