/**
 * Many Raft groups in one process, with shared threads, connections, and syncs. Start with {@link
 * dev.balsa.groups.MultiRaft}.
 */
@NullMarked
package dev.balsa.groups;

import org.jspecify.annotations.NullMarked;
