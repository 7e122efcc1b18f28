/** The JSON and text codecs. */
@NullMarked
package dev.balsa.codec;

import org.jspecify.annotations.NullMarked;
