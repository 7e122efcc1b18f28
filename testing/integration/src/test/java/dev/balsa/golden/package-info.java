/** Compares what this build reads and writes with the golden files of each cluster level. */
@NullMarked
package dev.balsa.golden;

import org.jspecify.annotations.NullMarked;
