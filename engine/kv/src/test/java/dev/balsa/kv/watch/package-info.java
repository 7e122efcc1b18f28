/** Tests of watches. */
@NullMarked
package dev.balsa.kv.watch;

import org.jspecify.annotations.NullMarked;
