package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@link dev.balsa.kv.requests.PutRequest}.
 *
 * @param revision the revision of the write
 * @param prevKv the previous pair, if it was requested and existed
 */
public record PutResponse(long revision, @Nullable KeyValue prevKv) implements ResponseOp {}
