/** Measures durable writes to a Raft library in this process: Balsa, or one in bench/peers. */
@NullMarked
package dev.balsa.bench.library;

import org.jspecify.annotations.NullMarked;
