package dev.balsa.playground;

import dev.balsa.core.Entry;
import dev.balsa.core.SnapshotMeta;
import java.util.List;

/**
 * The state after an entry. No state machine runs in this world, so the state is the entries that
 * lead to it.
 */
record Snapshot(SnapshotMeta meta, List<Entry> entries) {}
