/** The wire format of frames and messages. */
@NullMarked
package dev.balsa.net.wire;

import org.jspecify.annotations.NullMarked;
