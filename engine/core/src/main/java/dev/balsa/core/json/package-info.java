/** The events of a cluster as lines of JSON, the same from a real node and from a simulated one. */
@NullMarked
package dev.balsa.core.json;

import org.jspecify.annotations.NullMarked;
