/** The agents that take part in each write. */
@NullMarked
package dev.balsa.node.agents;

import org.jspecify.annotations.NullMarked;
