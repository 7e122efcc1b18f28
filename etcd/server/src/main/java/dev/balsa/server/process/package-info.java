/** A member and its client port as one process, and how such a process ends. */
@NullMarked
package dev.balsa.server.process;

import org.jspecify.annotations.NullMarked;
