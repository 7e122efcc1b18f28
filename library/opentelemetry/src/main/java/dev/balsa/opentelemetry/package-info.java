/** The requests of an embedded member as spans of OpenTelemetry. */
@NullMarked
package dev.balsa.opentelemetry;

import org.jspecify.annotations.NullMarked;
