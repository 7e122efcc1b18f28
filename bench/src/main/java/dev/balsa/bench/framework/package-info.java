/**
 * Shared benchmark infrastructure: options, an in-process cluster, load generation and result
 * tables.
 */
@NullMarked
package dev.balsa.bench.framework;

import org.jspecify.annotations.NullMarked;
