/** The running node, and the agents that take part in each write. */
@NullMarked
package dev.balsa.node.driver;

import org.jspecify.annotations.NullMarked;
