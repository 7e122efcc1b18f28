package dev.balsa.kv.responses;

import dev.balsa.core.Bytes;

/**
 * The response to {@link dev.balsa.kv.requests.PutSequentialRequest}.
 *
 * @param revision the revision of the write
 * @param key the key that was written
 */
public record PutSequentialResponse(long revision, Bytes key) implements ResponseOp {}
