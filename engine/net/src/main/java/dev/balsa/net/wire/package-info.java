/** Frames and messages as bytes. */
@NullMarked
package dev.balsa.net.wire;

import org.jspecify.annotations.NullMarked;
