package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KvError;

/**
 * The answer to a request that could not be done; nothing was changed.
 *
 * @param error why
 */
public record ErrorResponse(KvError error) implements Response {}
