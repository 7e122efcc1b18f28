/** The running node and the agents on the write path. */
@NullMarked
package dev.balsa.node.driver;

import org.jspecify.annotations.NullMarked;
