/** Threads, clocks and waits, which the test kit replaces with simulated ones. */
@NullMarked
package dev.balsa.internal.threads;

import org.jspecify.annotations.NullMarked;
