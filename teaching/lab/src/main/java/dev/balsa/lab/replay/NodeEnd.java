package dev.balsa.lab.replay;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import java.util.List;

/**
 * The state of a node at the end of its transcript.
 *
 * @param node the node number
 * @param committedIndex the index of the last entry known to be committed
 * @param killed whether its last process was killed, in which case its final turns are unknown
 * @param diskStates the possible states of its disk; more than one if writes were in progress
 * @param seeds the random seed of each of its processes
 */
public record NodeEnd(
    long node, long committedIndex, boolean killed, List<DiskState> diskStates, List<Long> seeds) {
  /** The term, vote and log on a disk. */
  public record DiskState(HardState hardState, List<Entry> entries) {}
}
