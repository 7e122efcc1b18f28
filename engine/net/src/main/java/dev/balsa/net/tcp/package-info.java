/** The TCP transport and its connections. */
@NullMarked
package dev.balsa.net.tcp;

import org.jspecify.annotations.NullMarked;
