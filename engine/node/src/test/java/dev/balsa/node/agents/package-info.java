/** Tests of agents, their runners and their mailboxes. */
@NullMarked
package dev.balsa.node.agents;

import org.jspecify.annotations.NullMarked;
