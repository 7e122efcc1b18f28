/**
 * The types that an application implements, configures, and receives when it runs a Raft node.
 * Implement {@link dev.balsa.node.StateMachine}, and start a {@link
 * dev.balsa.node.driver.RaftNode}.
 */
@NullMarked
package dev.balsa.node;

import org.jspecify.annotations.NullMarked;
