/** Agents, the threads that run them, and the mailboxes between them. */
@NullMarked
package dev.balsa.node.agents;

import org.jspecify.annotations.NullMarked;
