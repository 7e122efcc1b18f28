/** The entry point of the benchmarks. Nothing depends on this module. */
@NullMarked
package dev.balsa.bench;

import org.jspecify.annotations.NullMarked;
