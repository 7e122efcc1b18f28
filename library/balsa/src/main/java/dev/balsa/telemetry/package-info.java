/** The numbers of a member and the progress of its requests, for metrics and traces. */
@NullMarked
package dev.balsa.telemetry;

import org.jspecify.annotations.NullMarked;
