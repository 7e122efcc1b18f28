/** The queue. */
@NullMarked
package dev.balsa.internal.queue;

import org.jspecify.annotations.NullMarked;
