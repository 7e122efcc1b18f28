/** Micrometer metrics for a member or a client. */
@NullMarked
package dev.balsa.micrometer;

import org.jspecify.annotations.NullMarked;
