/** How a server's process exits. */
@NullMarked
package dev.balsa.server.process;

import org.jspecify.annotations.NullMarked;
