/** Runs projects of the examples directory as real processes. */
@NullMarked
package dev.balsa.examples;

import org.jspecify.annotations.NullMarked;
