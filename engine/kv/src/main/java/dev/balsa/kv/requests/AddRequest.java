package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * Adds to the decimal number under a key, which begins at 0. The sum is made when the command is
 * applied, so members never collide and never try again. Not part of etcd's API; the key is an
 * ordinary one, so {@code put hits 5} sets the counter {@code hits}. The key keeps its lease.
 *
 * @param key at least one byte
 * @param delta may be negative or 0
 */
public record AddRequest(Bytes key, long delta) implements Request {}
