/** Durations of the work of a member, for metrics. */
@NullMarked
package dev.balsa.node.timing;

import org.jspecify.annotations.NullMarked;
