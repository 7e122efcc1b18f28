package dev.balsa.kv.codec;

import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.Request;

/**
 * A request as it is stored in the log, with the limits of the member that received it. They are
 * part of the command because members may be configured differently and must answer the same.
 *
 * @param storeBytesMax as {@link StoreLimits#storeBytesMax()}
 * @param answerBytesMax as {@link StoreLimits#answerBytesMax()}
 * @param visitedKeysMax as {@link StoreLimits#visitedKeysMax()}
 * @param historyBytesMax as {@link StoreLimits#historyBytesMax()}
 * @param caller who asks
 * @param request what to do
 */
public record Command(
    long storeBytesMax,
    long answerBytesMax,
    long visitedKeysMax,
    long historyBytesMax,
    Caller caller,
    Request request) {
  /** A request under the limits of a member. */
  public static Command of(Request request, StoreLimits limits) {
    return of(request, limits, Caller.TRUSTED);
  }

  /** The same for a caller whose permissions are checked. */
  public static Command of(Request request, StoreLimits limits, Caller caller) {
    return new Command(
        limits.storeBytesMax(),
        limits.answerBytesMax(),
        limits.visitedKeysMax(),
        limits.historyBytesMax(),
        caller,
        request);
  }
}
