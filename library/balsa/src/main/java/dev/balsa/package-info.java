/**
 * Replicated data structures for Java applications. Start or join a cluster, then use a map, list,
 * lock or queue as if it were local. Each structure is a typed view of keys in the key-value store,
 * so any client of the server can read the data.
 */
@NullMarked
package dev.balsa;

import org.jspecify.annotations.NullMarked;
