/** OpenTelemetry tracing for the requests of a member or a client. */
@NullMarked
package dev.balsa.opentelemetry;

import org.jspecify.annotations.NullMarked;
