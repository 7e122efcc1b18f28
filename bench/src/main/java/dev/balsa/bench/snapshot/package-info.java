/** Measures how snapshots affect write latency and restart time. */
@NullMarked
package dev.balsa.bench.snapshot;

import org.jspecify.annotations.NullMarked;
