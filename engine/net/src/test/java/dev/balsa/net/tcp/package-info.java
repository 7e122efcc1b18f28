/** Tests of the TCP transport. */
@NullMarked
package dev.balsa.net.tcp;

import org.jspecify.annotations.NullMarked;
