/** Runs Balsa's benchmark against JGroups-raft. */
@NullMarked
package dev.balsa.bench.jgroups;

import org.jspecify.annotations.NullMarked;
