/** Member gauges and request observers, for metrics and tracing. */
@NullMarked
package dev.balsa.telemetry;

import org.jspecify.annotations.NullMarked;
