package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * Atomically adds to the decimal number stored at a key; an absent key counts as 0. The sum is
 * computed when the command is applied, so concurrent requests never conflict or retry. This
 * request is not part of etcd's API, but the key is an ordinary one: {@code put hits 5} sets the
 * counter {@code hits}. The key keeps its lease.
 *
 * @param key the key; not empty
 * @param delta the amount to add; may be negative or 0
 */
public record AddRequest(Bytes key, long delta) implements RequestOp {}
