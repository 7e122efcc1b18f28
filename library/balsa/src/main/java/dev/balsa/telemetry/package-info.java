/** Metrics and request observers, for monitoring and tracing. */
@NullMarked
package dev.balsa.telemetry;

import org.jspecify.annotations.NullMarked;
