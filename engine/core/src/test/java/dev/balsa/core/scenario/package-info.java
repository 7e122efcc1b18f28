/** Scripts for small clusters, with every effect in the expected text. */
@NullMarked
package dev.balsa.core.scenario;

import org.jspecify.annotations.NullMarked;
