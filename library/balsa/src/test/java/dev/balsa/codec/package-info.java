/** Tests of the codecs. */
@NullMarked
package dev.balsa.codec;

import org.jspecify.annotations.NullMarked;
