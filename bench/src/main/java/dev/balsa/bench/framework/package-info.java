/** What all benchmarks share: the options, a cluster, the load generator and the result table. */
@NullMarked
package dev.balsa.bench.framework;

import org.jspecify.annotations.NullMarked;
