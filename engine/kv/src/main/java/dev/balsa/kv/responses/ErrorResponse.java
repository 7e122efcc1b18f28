package dev.balsa.kv.responses;

import dev.balsa.kv.requests.KvError;

/**
 * The response to a rejected request, which has no effect.
 *
 * @param error the reason for the rejection
 */
public record ErrorResponse(KvError error) implements Response {}
