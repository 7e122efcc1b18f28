/**
 * Watchers as cursors into the history of the store. Begin at {@link dev.balsa.kv.watch.WatchHub}.
 * These classes start no thread and read no clock, so the server, the embedded listeners and the
 * simulator run the same code.
 */
@NullMarked
package dev.balsa.kv.watch;

import org.jspecify.annotations.NullMarked;
