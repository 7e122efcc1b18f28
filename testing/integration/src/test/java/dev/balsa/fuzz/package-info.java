/** Runs fuzz targets: under Jazzer for {@code bin/fuzz}, and on their corpus in the build. */
@NullMarked
package dev.balsa.fuzz;

import org.jspecify.annotations.NullMarked;
