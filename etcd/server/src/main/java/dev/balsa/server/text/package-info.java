/** Renders log entries as text for the event stream, {@code balsa log} and the lab's files. */
@NullMarked
package dev.balsa.server.text;

import org.jspecify.annotations.NullMarked;
