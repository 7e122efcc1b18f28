/** Agents, the threads that run them, and the mailboxes between them. */
@NullMarked
package dev.balsa.node.turns;

import org.jspecify.annotations.NullMarked;
