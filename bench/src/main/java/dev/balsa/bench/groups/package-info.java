/** Measures the cost of many Raft groups in one member. */
@NullMarked
package dev.balsa.bench.groups;

import org.jspecify.annotations.NullMarked;
