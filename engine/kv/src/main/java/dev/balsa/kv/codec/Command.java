package dev.balsa.kv.codec;

import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.Request;

/**
 * A request as it is stored in the log, with the limits of the member that received it. They are
 * part of the command because members may be configured differently and must answer the same.
 *
 * @param storeBytesMax as {@link dev.balsa.kv.StoreLimits#storeBytesMax()}
 * @param answerBytesMax as {@link dev.balsa.kv.StoreLimits#answerBytesMax()}
 * @param visitedKeysMax as {@link dev.balsa.kv.StoreLimits#visitedKeysMax()}
 * @param historyBytesMax as {@link dev.balsa.kv.StoreLimits#historyBytesMax()}
 * @param caller who asks
 * @param request what to do
 */
public record Command(
    long storeBytesMax,
    long answerBytesMax,
    long visitedKeysMax,
    long historyBytesMax,
    Caller caller,
    Request request) {}
