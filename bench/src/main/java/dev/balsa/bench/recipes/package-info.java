/** Measures each recipe of the library beside a plain put. */
@NullMarked
package dev.balsa.bench.recipes;

import org.jspecify.annotations.NullMarked;
