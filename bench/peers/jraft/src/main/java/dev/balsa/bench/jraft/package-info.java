/** Runs Balsa's benchmark against SOFAJRaft. */
@NullMarked
package dev.balsa.bench.jraft;

import org.jspecify.annotations.NullMarked;
