/** Measures the key-value store without a log or a network. */
@NullMarked
package dev.balsa.bench.store;

import org.jspecify.annotations.NullMarked;
