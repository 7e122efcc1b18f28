/** The exit codes of a server process, and the failures that cause them. */
@NullMarked
package dev.balsa.server.process;

import org.jspecify.annotations.NullMarked;
