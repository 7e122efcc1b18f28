package dev.balsa.node.turns;

import dev.balsa.node.NanoClock;
import dev.balsa.node.Transport;

/**
 * The parts that the agents of one node share.
 *
 * @param mailboxes pass mail between the agents
 * @param transport sends messages to other members
 * @param observers count events and inform the node's observers
 * @param clock the clock of the node
 * @param lifecycle whether the node runs, and why it stopped
 */
public record NodeContext(
    Mailboxes mailboxes,
    Transport transport,
    Observers observers,
    NanoClock clock,
    Lifecycle lifecycle) {}
