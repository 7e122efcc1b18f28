/** Tests of the folder of the same name. */
@NullMarked
package dev.balsa.net.wire;

import org.jspecify.annotations.NullMarked;
