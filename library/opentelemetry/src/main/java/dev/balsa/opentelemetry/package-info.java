/** OpenTelemetry tracing for the requests of an embedded member. */
@NullMarked
package dev.balsa.opentelemetry;

import org.jspecify.annotations.NullMarked;
