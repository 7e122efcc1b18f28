package dev.balsa.lab.replay;

import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import java.util.List;

/**
 * The state of a node at the end of its transcript.
 *
 * @param node its number
 * @param committedIndex index of the last entry that it knew to be committed
 * @param killed whether its last process was killed, so that its last moments are unknown
 * @param held the possible contents of its disk; several if writes were in progress
 * @param runs numbers that are different for each process there ever was
 */
public record NodeEnd(
    long node, long committedIndex, boolean killed, List<Held> held, List<Long> runs) {
  /** Term, vote and log. */
  public record Held(HardState hardState, List<Entry> entries) {}
}
