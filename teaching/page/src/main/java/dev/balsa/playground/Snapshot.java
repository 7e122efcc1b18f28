package dev.balsa.playground;

import dev.balsa.core.Entry;
import dev.balsa.core.SnapshotMeta;
import java.util.List;

/**
 * A snapshot. The simulation has no state machine, so a snapshot holds the entries that it covers.
 */
record Snapshot(SnapshotMeta meta, List<Entry> entries) {}
