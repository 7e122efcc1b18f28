/** Tests of the watch services. */
@NullMarked
package dev.balsa.server.watch;

import org.jspecify.annotations.NullMarked;
