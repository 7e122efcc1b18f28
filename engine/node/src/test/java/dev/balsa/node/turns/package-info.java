/** Tests of agents, their runners and their mailboxes. */
@NullMarked
package dev.balsa.node.turns;

import org.jspecify.annotations.NullMarked;
