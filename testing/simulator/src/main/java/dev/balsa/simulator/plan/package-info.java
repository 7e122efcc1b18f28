/** What a seed decides before a run starts: the cluster, its settings, and its faults. */
@NullMarked
package dev.balsa.simulator.plan;

import org.jspecify.annotations.NullMarked;
