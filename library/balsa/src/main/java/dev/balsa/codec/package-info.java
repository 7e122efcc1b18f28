/** Converts values to the bytes that are stored, and back. */
@NullMarked
package dev.balsa.codec;

import org.jspecify.annotations.NullMarked;
