/** Connections to the other members, and the messages that wait for them. */
@NullMarked
package dev.balsa.net.link;

import org.jspecify.annotations.NullMarked;
