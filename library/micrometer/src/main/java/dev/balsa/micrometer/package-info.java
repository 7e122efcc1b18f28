/** The metrics of an embedded member in Micrometer. */
@NullMarked
package dev.balsa.micrometer;

import org.jspecify.annotations.NullMarked;
