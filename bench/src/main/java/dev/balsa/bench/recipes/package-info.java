/** Compares each recipe of the library with a plain put. */
@NullMarked
package dev.balsa.bench.recipes;

import org.jspecify.annotations.NullMarked;
