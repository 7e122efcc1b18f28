/**
 * The indexes of a store by key: its current pairs, and the versions that changes have replaced.
 * Each has the recent writes in memory, over a log-structured merge tree.
 */
@NullMarked
package dev.balsa.kv.keys;

import org.jspecify.annotations.NullMarked;
