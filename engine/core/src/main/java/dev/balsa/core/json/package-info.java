/** Formats cluster events as JSON lines, identically for real and simulated members. */
@NullMarked
package dev.balsa.core.json;

import org.jspecify.annotations.NullMarked;
