package dev.balsa.lab.code;

import dev.balsa.lab.raft.Message;

/**
 * A message in the network.
 *
 * @param requestTerm the term of the message that the sender was handling, or 0 if there was none
 */
record Envelope(int from, int to, Message message, int requestTerm) {}
