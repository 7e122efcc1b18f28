/** The events of a node, as lines of JSON. */
@NullMarked
package dev.balsa.server.events;

import org.jspecify.annotations.NullMarked;
