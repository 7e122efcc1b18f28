/** Tests of the wire format. */
@NullMarked
package dev.balsa.net.wire;

import org.jspecify.annotations.NullMarked;
