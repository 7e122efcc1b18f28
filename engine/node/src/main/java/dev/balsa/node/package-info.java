/**
 * A running Raft node: the consensus loop, the log writer, the applier and the snapshotter work as
 * agents with mailboxes between them, on threads or in a simulator. Programs implement {@link
 * dev.balsa.node.StateMachine} and start a {@link dev.balsa.node.RaftNode}.
 */
@NullMarked
package dev.balsa.node;

import org.jspecify.annotations.NullMarked;
