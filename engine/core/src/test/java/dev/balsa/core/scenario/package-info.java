/** Scripted scenarios for small clusters, with every effect in the expected transcript. */
@NullMarked
package dev.balsa.core.scenario;

import org.jspecify.annotations.NullMarked;
