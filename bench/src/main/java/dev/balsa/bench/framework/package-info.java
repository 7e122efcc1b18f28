/**
 * Shared benchmark infrastructure: options, an in-process cluster, load generation, result tables
 * and charts.
 */
@NullMarked
package dev.balsa.bench.framework;

import org.jspecify.annotations.NullMarked;
