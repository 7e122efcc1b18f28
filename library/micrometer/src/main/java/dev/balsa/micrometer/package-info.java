/** Micrometer metrics for an embedded member. */
@NullMarked
package dev.balsa.micrometer;

import org.jspecify.annotations.NullMarked;
