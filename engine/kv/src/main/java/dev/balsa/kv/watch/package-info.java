/**
 * Watchers, implemented as cursors into the store's history. The entry point is {@link
 * dev.balsa.kv.watch.WatchHub}. These classes do not start threads or read a clock, so the server,
 * embedded listeners and the simulator all run the same code.
 */
@NullMarked
package dev.balsa.kv.watch;

import org.jspecify.annotations.NullMarked;
