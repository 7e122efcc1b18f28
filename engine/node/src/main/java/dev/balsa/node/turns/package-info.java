/** Agents, the threads that turn them, and the mailboxes between them. */
@NullMarked
package dev.balsa.node.turns;

import org.jspecify.annotations.NullMarked;
