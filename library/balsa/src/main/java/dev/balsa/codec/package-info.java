/** Values as bytes. */
@NullMarked
package dev.balsa.codec;

import org.jspecify.annotations.NullMarked;
