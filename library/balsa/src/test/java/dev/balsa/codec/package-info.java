/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.codec;

import org.jspecify.annotations.NullMarked;
