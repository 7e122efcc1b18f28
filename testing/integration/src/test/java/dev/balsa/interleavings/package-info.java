/** Explores the thread schedules of lock-free code. */
@NullMarked
package dev.balsa.interleavings;

import org.jspecify.annotations.NullMarked;
